package org.asaman.formats.config;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// The names of verification results, as they appear in settings and reports.
public enum ResultLabel {
  MATCH,
  REPACKED,
  EQUIVALENT,
  COMPILED,
  DIFFERS,
  UNKNOWN,
  TRACED,
  UNEXPLAINED,
  REPOSITORY_DIFFERS,
  REPOSITORY_UNKNOWN,
  /// Used only in an `allow` entry that lists generated paths. Such an entry applies to every
  /// version of the package.
  GENERATED,
  REPOSITORY_VERIFIED;

  /// Returns the labels that the `require` setting accepts.
  public static List<ResultLabel> validForRequire() {
    return List.copyOf(EnumSet.range(MATCH, COMPILED));
  }

  /// Returns the labels that are valid as the `result` of an `allow` entry.
  static List<ResultLabel> validForAllow() {
    return List.copyOf(EnumSet.range(MATCH, GENERATED));
  }

  /// Returns the most severe of the labels, which a report should show first.
  public static ResultLabel mostSevere(Set<ResultLabel> labels) {
    return Stream.of(
            DIFFERS,
            REPOSITORY_DIFFERS,
            REPOSITORY_UNKNOWN,
            UNEXPLAINED,
            UNKNOWN,
            COMPILED,
            EQUIVALENT,
            REPACKED,
            MATCH)
        .filter(labels::contains)
        .findFirst()
        .orElse(TRACED);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
