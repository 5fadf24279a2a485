package org.asaman.proof.result;

import java.util.List;

/// Controls whether minor differences fail verification. Applies both to local results and to
/// results signed by trusted builders.
public enum VerificationStrictness {
  DEFAULT(0),
  /// Fails on differences that are normally only noted, as with `--require match`. Requires results
  /// from version 8 or later of the verification rules, because earlier versions may omit these
  /// differences.
  NOTES_FAIL(8),
  /// The `--strict` mode, which fails even on differences that look harmless, such as equivalent
  /// machine code with different instructions. Requires results from version 12 or later of the
  /// verification rules, because a release could bypass earlier versions.
  STRICT(12);

  private final int minRulesVersion;

  VerificationStrictness(int minRulesVersion) {
    this.minRulesVersion = minRulesVersion;
  }

  /// Returns `DIFFERS` if the wheel has informational notes and this strictness treats notes as
  /// failures. Otherwise returns `matchLevel`.
  public WheelMatchLevel computeEffectiveMatchLevel(
      WheelMatchLevel matchLevel, boolean hasHarmlessDifferences) {
    return hasHarmlessDifferences && this != DEFAULT ? WheelMatchLevel.DIFFERS : matchLevel;
  }

  /// Returns the result with all informational notes converted into failing findings. `DEFAULT`
  /// returns the result unchanged.
  public WheelVerificationResult apply(WheelVerificationResult originalResult) {
    WheelVerificationResult escalatedResult =
        this == DEFAULT
            ? originalResult
            : originalResult.mapFindings(VerificationStrictness::escalateNotes);
    WheelToSdistComparisonResult comparison = escalatedResult.wheelComparison();
    WheelMatchLevel matchLevel =
        computeEffectiveMatchLevel(comparison.matchLevel(), comparison.passesWithNotes());
    return matchLevel == comparison.matchLevel()
        ? escalatedResult
        : escalatedResult.withWheelComparison(
            WheelToSdistComparisonResult.of(
                matchLevel,
                comparison.findings().isEmpty()
                    ? comparison.summary()
                    : VerificationMessageFormatter.summarizeWorstFinding(comparison.findings()),
                comparison.causes(),
                comparison.remarks(),
                comparison.findings()));
  }

  private static List<VerificationFinding> escalateNotes(List<VerificationFinding> findings) {
    return findings.stream().noneMatch(VerificationFinding::isNote)
        ? findings
        : findings.stream()
            .map(VerificationFinding::escalateNote)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList();
  }

  public boolean rejectsMachineCodeProof(WheelToSdistComparisonResult comparison) {
    return this == STRICT
        && comparison.causes().contains(VerificationResultCause.OTHER_INSTRUCTIONS);
  }

  /// Returns true if results from the given version of the verification rules are recent enough to
  /// reuse in this mode.
  public boolean trustsRulesVersion(int rulesVersion) {
    return rulesVersion >= minRulesVersion;
  }
}
