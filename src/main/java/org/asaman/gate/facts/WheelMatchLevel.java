package org.asaman.gate.facts;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.asaman.formats.config.VerificationResultLabel;

/// Describes how closely a published wheel matches the wheel rebuilt from its sdist. The levels are
/// ordered from best to worst.
public enum WheelMatchLevel {
  /// The published and rebuilt wheels are byte-identical, except possibly for file timestamps.
  MATCH,
  /// The wheel archives differ, but the installed files, dependencies and entry points are
  /// identical.
  REPACKED,
  /// The installed files differ only in machine code that is proven to have the same instructions
  /// and data.
  EQUIVALENT,
  /// The installed files differ only in machine code from a different compiler. Nothing suspicious
  /// was found, but the code is not proven equivalent.
  COMPILED,
  /// The wheel installs content that does not match the source.
  DIFFERS,
  /// The wheel could not be rebuilt.
  UNKNOWN;

  /// Returns the match level of a rebuild, as determined by the most serious finding.
  public static WheelMatchLevel ofRebuild(
      RebuildSimilarityLevel similarity, List<VerificationFinding> findings) {
    WheelMatchLevel worstLevel =
        findings.stream()
            .map(finding -> finding.category().matchLevel())
            .max(Comparator.naturalOrder())
            .orElse(REPACKED);
    return worstLevel == REPACKED
            && similarity.compareTo(RebuildSimilarityLevel.IDENTICAL_WITH_CLOCK) <= 0
            && findings.stream().noneMatch(VerificationFinding::isMinor)
        ? MATCH
        : worstLevel;
  }

  public VerificationResultLabel label() {
    return VerificationResultLabel.valueOf(name());
  }

  public boolean isAtLeastAsGoodAs(WheelMatchLevel other) {
    return compareTo(other) <= 0;
  }

  /// Downgrades `EQUIVALENT` (binaries proven equivalent) to `COMPILED` (not proven). Used when a
  /// run without `--machine-code` reuses the result of a run with that option.
  public WheelMatchLevel withoutMachineCodeProof() {
    return this == EQUIVALENT ? COMPILED : this;
  }

  public static WheelMatchLevel fromLabel(VerificationResultLabel label) {
    return valueOf(label.name());
  }

  /// Parses a level name such as `repacked`, as returned by [#toString].
  public static WheelMatchLevel parse(String label) {
    return valueOf(label.toUpperCase(Locale.ROOT));
  }

  /// Returns the lowercase name used in reports, such as `repacked`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
