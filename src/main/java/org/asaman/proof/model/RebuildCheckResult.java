package org.asaman.proof.model;

import java.util.List;

/// How the wheel compares with a trusted one: a rebuild here or by a trusted builder, or the file
/// that the index or the user's folder has.
///
/// @param summary the line that is signed with the result
/// @param passesWithNotes whether it passes only with notes. A server's list has this fact without
///   the findings
public record RebuildCheckResult(
    WheelMatchLevel matchLevel,
    String summary,
    boolean timestampsCopied,
    boolean passesWithNotes,
    List<MismatchOrFailureCause> causes,
    List<String> remarks,
    List<VerificationFinding> findings)
    implements WheelToSdistStageResult {
  /// A match, once the rebuilt wheel has the published timestamps.
  public static RebuildCheckResult ofMatchExceptTimestamps(
      List<MismatchOrFailureCause> causes,
      List<String> remarks,
      List<VerificationFinding> findings) {
    return new RebuildCheckResult(
        WheelMatchLevel.MATCH,
        ResultAndFindingFormatter.TIMESTAMPS_COPIED_SUMMARY,
        true,
        false,
        causes,
        remarks,
        findings);
  }

  @Override
  public RebuildCheckResult withFindings(List<VerificationFinding> newFindings) {
    return new RebuildCheckResult(
        matchLevel, summary, timestampsCopied, passesWithNotes, causes, remarks, newFindings);
  }
}
