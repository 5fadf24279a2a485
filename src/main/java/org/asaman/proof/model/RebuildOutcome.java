package org.asaman.proof.model;

import java.util.List;

/// How the wheel compares with a trusted one: a rebuild here or by a trusted builder, or the file
/// that the index or the user's folder has.
///
/// @param summary the line that is signed with the result
/// @param noted whether it passes only with notes. A server's list has this fact without the
///   findings
public record RebuildOutcome(
    Result result,
    String summary,
    boolean timesCopied,
    boolean noted,
    List<Cause> causes,
    List<String> remarks,
    List<Finding> findings)
    implements WheelOutcome {
  /// A match, once the rebuilt wheel has the published timestamps.
  public static RebuildOutcome exceptForTimes(
      List<Cause> causes, List<String> remarks, List<Finding> findings) {
    return new RebuildOutcome(
        Result.MATCH, ResultText.COPIED, true, false, causes, remarks, findings);
  }

  @Override
  public RebuildOutcome with(List<Finding> others) {
    return new RebuildOutcome(result, summary, timesCopied, noted, causes, remarks, others);
  }
}
