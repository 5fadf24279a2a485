package org.asaman.gate.facts;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.Message;

/// The result of comparing a wheel with the expected wheel, which is usually rebuilt from source.
///
/// @param summary a one-line description for reports and signed attestations
/// @param timestampsCopied true if the wheels match except for file timestamps
/// @param passesWithMinorFindings true if the wheel passes despite harmless differences
public record RebuildCheckResult(
    WheelMatchLevel matchLevel,
    String summary,
    boolean timestampsCopied,
    boolean passesWithMinorFindings,
    List<VerificationResultCause> causes,
    List<String> remarks,
    List<VerificationFinding> findings,
    Optional<Message> explanation)
    implements WheelToSdistComparisonResult {
  /// Creates the result for a rebuilt wheel that is identical to the published wheel except for
  /// file timestamps.
  public static RebuildCheckResult ofMatchExceptTimestamps(
      List<VerificationResultCause> causes,
      List<String> remarks,
      List<VerificationFinding> findings) {
    return new RebuildCheckResult(
        WheelMatchLevel.MATCH,
        VerificationMessageFormatter.TIMESTAMPS_COPIED_SUMMARY,
        true,
        false,
        causes,
        remarks,
        findings,
        Optional.empty());
  }

  @Override
  public RebuildCheckResult withFindings(List<VerificationFinding> newFindings) {
    // Keep `passesWithMinorFindings` instead of deriving it from the findings, because `asaman
    // serve` lists results without their findings.
    return new RebuildCheckResult(
        matchLevel,
        summary,
        timestampsCopied,
        passesWithMinorFindings,
        causes,
        remarks,
        newFindings,
        explanation);
  }
}
