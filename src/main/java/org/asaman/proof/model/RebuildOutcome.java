package org.asaman.proof.model;

import java.util.List;

/// How the wheel compares with a trusted one: a rebuild here or by a trusted builder, or the file
/// that the index or the user's folder has.
///
/// @param summary the line that is signed with the result
public record RebuildOutcome(
    Result result,
    String summary,
    boolean timesCopied,
    List<Cause> causes,
    List<String> remarks,
    List<Finding> findings)
    implements WheelOutcome {
  /// A match, once the rebuilt wheel has the published timestamps.
  public static RebuildOutcome exceptForTimes(
      List<Cause> causes, List<String> remarks, List<Finding> findings) {
    return new RebuildOutcome(Result.MATCH, ResultText.COPIED, true, causes, remarks, findings);
  }

  /// With notes, the wheel differs. A server's list has no findings, so the summary tells of them.
  WheelOutcome strictly() {
    List<Finding> all = Finding.strictly(findings);
    return ResultText.isNoted(summary)
        ? WheelOutcome.of(
            Result.DIFFERS, all.isEmpty() ? summary : ResultText.worst(all), causes, remarks, all)
        : with(all);
  }
}
