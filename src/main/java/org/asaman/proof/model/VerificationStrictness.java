package org.asaman.proof.model;

import java.util.List;

/// What a check counts against a wheel, for its own results and for signed ones.
public enum VerificationStrictness {
  DEFAULT(0),
  /// For all who require a better result than the default. Before rules 8, a rule could overrule a
  /// build without a note.
  NOTES_FAIL(8),
  /// `--strict`, which also fails the weaker proofs of machine code. Before rules 12, a release
  /// could go around the comparison.
  STRICT(12);

  private final int minRulesVersion;

  VerificationStrictness(int minRulesVersion) {
    this.minRulesVersion = minRulesVersion;
  }

  /// The result that counts.
  public WheelMatchLevel effectiveMatchLevel(WheelMatchLevel levelIgnoringNotes, boolean hasNotes) {
    return hasNotes && this != DEFAULT ? WheelMatchLevel.DIFFERS : levelIgnoringNotes;
  }

  /// The same for a whole result. Each note that counts becomes a finding.
  public WheelVerificationResult apply(WheelVerificationResult originalResult) {
    WheelVerificationResult escalatedResult =
        this == DEFAULT
            ? originalResult
            : originalResult.mapFindings(VerificationStrictness::escalateNotes);
    WheelToSdistStageResult stageResult = escalatedResult.wheelComparison();
    WheelMatchLevel matchLevel =
        effectiveMatchLevel(stageResult.matchLevel(), stageResult.passesWithNotes());
    return matchLevel == stageResult.matchLevel()
        ? escalatedResult
        : escalatedResult.withWheelComparison(
            WheelToSdistStageResult.of(
                matchLevel,
                stageResult.findings().isEmpty()
                    ? stageResult.summary()
                    : ResultAndFindingFormatter.summarizeWorstFinding(stageResult.findings()),
                stageResult.causes(),
                stageResult.remarks(),
                stageResult.findings()));
  }

  private static List<VerificationFinding> escalateNotes(List<VerificationFinding> findings) {
    return findings.stream().noneMatch(VerificationFinding::isNote)
        ? findings
        : findings.stream()
            .map(VerificationFinding::escalateNote)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList();
  }

  public boolean rejectsMachineCodeProof(WheelToSdistStageResult stageResult) {
    return this == STRICT
        && stageResult.causes().contains(MismatchOrFailureCause.OTHER_INSTRUCTIONS);
  }

  /// Whether these rules reported all that counts here.
  public boolean trustsRulesVersion(int rulesVersion) {
    return rulesVersion >= minRulesVersion;
  }
}
