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

  private final int oldestRules;

  VerificationStrictness(int oldestRules) {
    this.oldestRules = oldestRules;
  }

  /// The result that counts.
  public WheelMatchLevel result(WheelMatchLevel withoutNotes, boolean noted) {
    return noted && this != DEFAULT ? WheelMatchLevel.DIFFERS : withoutNotes;
  }

  /// The same for a whole result. Each note that counts becomes a finding.
  public WheelVerificationResult apply(WheelVerificationResult found) {
    WheelVerificationResult counted =
        this == DEFAULT ? found : found.withFindings(VerificationStrictness::counted);
    WheelToSdistStageResult outcome = counted.outcome();
    WheelMatchLevel result = result(outcome.result(), outcome.noted());
    return result == outcome.result()
        ? counted
        : counted.with(
            WheelToSdistStageResult.of(
                result,
                outcome.findings().isEmpty()
                    ? outcome.summary()
                    : ResultAndFindingFormatter.worst(outcome.findings()),
                outcome.causes(),
                outcome.remarks(),
                outcome.findings()));
  }

  private static List<VerificationFinding> counted(List<VerificationFinding> all) {
    return all.stream().noneMatch(VerificationFinding::isNote)
        ? all
        : all.stream()
            .map(VerificationFinding::counted)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList();
  }

  public boolean refusesProof(WheelToSdistStageResult outcome) {
    return this == STRICT && outcome.causes().contains(MismatchOrFailureCause.OTHER_INSTRUCTIONS);
  }

  /// Whether these rules reported all that counts here.
  public boolean trusts(int rules) {
    return rules >= oldestRules;
  }
}
