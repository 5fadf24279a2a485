package org.asaman.gate.facts;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.Message;

/// The result of a verification check that did not run, because the check was not requested or not
/// possible.
///
/// @param causes the reasons that prevented the check, such as a missing sdist
public record VerificationNotRunResult(
    String summary,
    List<VerificationResultCause> causes,
    List<String> remarks,
    List<VerificationFinding> findings,
    Optional<Message> explanation)
    implements WheelToSdistComparisonResult {
  public VerificationNotRunResult(String reason) {
    this(reason, List.of(), List.of(), List.of(), Optional.empty());
  }
}
