package org.asaman.proof.result;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.Message;

/// The result of a comparison (wheel to sdist, or sdist to commit) that did not run. Either the
/// user did not request the comparison, or `causes` prevented it.
public record CheckNotRunResult(
    String summary,
    List<MismatchOrFailureCause> causes,
    List<String> remarks,
    List<VerificationFinding> findings,
    Optional<Message> explanation)
    implements WheelToSdistComparisonResult, SdistToCommitComparisonResult {
  public CheckNotRunResult(
      String summary,
      List<MismatchOrFailureCause> causes,
      List<String> remarks,
      List<VerificationFinding> findings) {
    this(summary, causes, remarks, findings, Optional.empty());
  }

  public CheckNotRunResult(String reason) {
    this(reason, List.of(), List.of(), List.of());
  }
}
