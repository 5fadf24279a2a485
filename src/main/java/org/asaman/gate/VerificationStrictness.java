package org.asaman.gate;

import java.util.List;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// Controls whether minor differences fail verification. Applies both to local results and to
/// results signed by trusted builders.
public enum VerificationStrictness {
  DEFAULT(0),
  /// Fails verification even for harmless differences, which by default are only reported.
  MINOR_FINDINGS_FAIL(8),
  /// The `--strict` mode, which fails even on differences that look harmless, such as equivalent
  /// machine code with different instructions.
  STRICT(13);

  /// The oldest version of asaman's verification rules (`FindingType.RULES_VERSION`) whose stored
  /// results can be reused at this strictness.
  private final int minRulesVersion;

  VerificationStrictness(int minRulesVersion) {
    this.minRulesVersion = minRulesVersion;
  }

  /// Downgrades `matchLevel` to `DIFFERS` if the wheel has harmless differences and this strictness
  /// is above `DEFAULT`.
  public WheelMatchLevel computeEffectiveMatchLevel(
      WheelMatchLevel matchLevel, boolean hasHarmlessDifferences) {
    return hasHarmlessDifferences && this != DEFAULT ? WheelMatchLevel.DIFFERS : matchLevel;
  }

  /// Returns the comparison with the level that it has at this strictness.
  public WheelToSdistComparisonResult rate(WheelToSdistComparisonResult comparison) {
    WheelMatchLevel matchLevel =
        computeEffectiveMatchLevel(comparison.matchLevel(), comparison.passesWithMinorFindings());
    return matchLevel == comparison.matchLevel()
        ? comparison
        : WheelToSdistComparisonResult.of(
            matchLevel,
            comparison.findings().isEmpty()
                ? comparison.summary()
                : VerificationMessageFormatter.summarizeWorstFinding(comparison.findings()),
            comparison.causes(),
            comparison.remarks(),
            comparison.findings());
  }

  /// Turns the minor findings into failures if this strictness is above `DEFAULT`.
  public List<VerificationFinding> rate(List<VerificationFinding> findings) {
    return this == DEFAULT || findings.stream().noneMatch(VerificationFinding::isMinor)
        ? findings
        : findings.stream()
            .map(VerificationFinding::escalateMinor)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList();
  }

  /// Returns true if a stored verification result is recent enough to reuse at this strictness.
  ///
  /// @param rulesVersion the version of asaman's verification rules that produced the result
  public boolean trustsRulesVersion(int rulesVersion) {
    // Results from before version 8 may omit the minor findings that `MINOR_FINDINGS_FAIL` needs.
    // `STRICT` needs version 12, because a malicious release could evade the older rules.
    return rulesVersion >= minRulesVersion;
  }
}
