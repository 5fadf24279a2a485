package org.asaman.formats.config;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// The names of verification results, as they appear in settings and reports.
public enum VerificationResultLabel {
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
  /// Marks files that are missing from a package's git repository because they are generated. Users
  /// set this label in `[[tool.asaman.verify.allow]]`, and it applies to all versions of the
  /// package.
  GENERATED,
  REPOSITORY_VERIFIED;

  /// Returns the valid values of `require` in `[tool.asaman.verify]`.
  public static List<VerificationResultLabel> validForRequire() {
    return List.copyOf(EnumSet.range(MATCH, COMPILED));
  }

  /// Returns the valid values of `result` in `[[tool.asaman.verify.allow]]`.
  static List<VerificationResultLabel> validForAllow() {
    return List.copyOf(EnumSet.range(MATCH, GENERATED));
  }

  /// Returns the most severe of the labels, which a report should show first.
  public static VerificationResultLabel mostSevere(Set<VerificationResultLabel> labels) {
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
