package org.asaman.proof.result;

import java.util.List;

/// Controls whether minor differences fail verification. Applies both to local results and to
/// results signed by trusted builders.
public enum VerificationStrictness {
  DEFAULT(0),
  /// Treats informational notes as failures; used when the user requires a better match level than
  /// the default. Results from rule versions before 8 are not trusted, because they may omit notes.
  NOTES_FAIL(8),
  /// The `--strict` mode, which fails on informational notes and on machine code that is equivalent
  /// but uses different instructions. Results from rule versions before 12 are not trusted, because
  /// a release could bypass those rules.
  STRICT(12);

  private final int minRulesVersion;

  VerificationStrictness(int minRulesVersion) {
    this.minRulesVersion = minRulesVersion;
  }

  /// Returns `DIFFERS` if the wheel has informational notes and this strictness treats notes as
  /// failures. Otherwise returns `levelIgnoringNotes`.
  public WheelMatchLevel computeEffectiveMatchLevel(
      WheelMatchLevel levelIgnoringNotes, boolean hasNotes) {
    return hasNotes && this != DEFAULT ? WheelMatchLevel.DIFFERS : levelIgnoringNotes;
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
        && comparison.causes().contains(MismatchOrFailureCause.OTHER_INSTRUCTIONS);
  }

  /// Returns true if results produced with the given [FindingType#RULES_VERSION] are recent enough
  /// for this strictness.
  public boolean trustsRulesVersion(int rulesVersion) {
    return rulesVersion >= minRulesVersion;
  }
}
