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
  /// The user has declared that some files are generated, so they may be missing from the package's
  /// git repository. Such a declaration in `[[tool.asaman.verify.allow]]` covers all versions of
  /// the package.
  GENERATED,
  REPOSITORY_VERIFIED;

  /// Returns the labels that users may give as the value of the `tool.asaman.verify.require`
  /// setting.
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
