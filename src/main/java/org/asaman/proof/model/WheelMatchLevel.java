package org.asaman.proof.model;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.asaman.formats.config.VerificationResultLabel;

/// Whether a wheel is what its source distribution gives, from the best answer.
public enum WheelMatchLevel {
  /// The same bytes, or the same once the times of files are copied.
  MATCH,
  /// All that is installed is the same, with the same dependencies and entry points.
  REPACKED,
  /// The same but for machine code that is proven to have the same instructions and data.
  EQUIVALENT,
  /// The same but for machine code from another compiler, of which all that can be seen agrees.
  COMPILED,
  /// Something that is installed is not what the source gives.
  DIFFERS,
  /// Nothing could be rebuilt.
  UNKNOWN;

  /// The one step from the differences of a rebuild to its result: the worst one decides.
  public static WheelMatchLevel ofRebuild(
      ByteForByteMatchStatus byteMatchStatus, List<VerificationFinding> findings) {
    WheelMatchLevel worstLevel =
        findings.stream()
            .map(finding -> finding.category().matchLevel())
            .max(Comparator.naturalOrder())
            .orElse(REPACKED);
    return worstLevel == REPACKED
            && byteMatchStatus != ByteForByteMatchStatus.NO
            && findings.stream().noneMatch(VerificationFinding::isNote)
        ? MATCH
        : worstLevel;
  }

  public VerificationResultLabel label() {
    return VerificationResultLabel.valueOf(name());
  }

  public boolean isAtLeastAsGoodAs(WheelMatchLevel other) {
    return compareTo(other) <= 0;
  }

  /// What those get who did not ask for a proof of machine code.
  public WheelMatchLevel withoutMachineCodeProof() {
    return this == EQUIVALENT ? COMPILED : this;
  }

  public static WheelMatchLevel fromLabel(VerificationResultLabel label) {
    return valueOf(label.name());
  }

  /// Reads what [#toString] gives.
  public static WheelMatchLevel parse(String label) {
    return valueOf(label.toUpperCase(Locale.ROOT));
  }

  /// As it is shown and written.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
