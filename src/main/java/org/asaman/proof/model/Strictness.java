package org.asaman.proof.model;

import java.util.List;

/// What a check counts against a wheel, for its own results and for signed ones.
public enum Strictness {
  DEFAULT(0),
  /// For all who require a better result than the default. Before rules 8, a rule could overrule a
  /// build without a note.
  NOTES_FAIL(8),
  /// `--strict`, which also fails the weaker proofs of machine code. Before rules 12, a release
  /// could go around the comparison.
  STRICT(12);

  private final int oldestRules;

  Strictness(int oldestRules) {
    this.oldestRules = oldestRules;
  }

  /// The result that counts.
  public Result result(Result withoutNotes, boolean noted) {
    return noted && this != DEFAULT ? Result.DIFFERS : withoutNotes;
  }

  /// The same for a whole result. Each note that counts becomes a finding.
  public VerificationResult apply(VerificationResult found) {
    VerificationResult counted = this == DEFAULT ? found : found.withFindings(Strictness::counted);
    WheelOutcome outcome = counted.outcome();
    Result result = result(outcome.result(), outcome.noted());
    return result == outcome.result()
        ? counted
        : counted.with(
            WheelOutcome.of(
                result,
                outcome.findings().isEmpty()
                    ? outcome.summary()
                    : ResultText.worst(outcome.findings()),
                outcome.causes(),
                outcome.remarks(),
                outcome.findings()));
  }

  private static List<Finding> counted(List<Finding> all) {
    return all.stream().noneMatch(Finding::isNote)
        ? all
        : all.stream().map(Finding::counted).sorted(Finding.WORST_FIRST).toList();
  }

  public boolean refusesProof(WheelOutcome outcome) {
    return this == STRICT && outcome.causes().contains(Cause.OTHER_INSTRUCTIONS);
  }

  /// Whether these rules reported all that counts here.
  public boolean trusts(int rules) {
    return rules >= oldestRules;
  }
}
