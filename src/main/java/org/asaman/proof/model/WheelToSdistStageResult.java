package org.asaman.proof.model;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.Release;

/// The link from the sdist to the wheel.
public sealed interface WheelToSdistStageResult extends VerificationStageResult
    permits RebuildCheckResult, QuickCheckResult, CheckNotRunResult {
  /// A [CheckNotRunResult] for `unknown`, and else a [RebuildCheckResult].
  static WheelToSdistStageResult of(
      WheelMatchLevel result,
      String summary,
      List<MismatchOrFailureCause> causes,
      List<String> remarks,
      List<VerificationFinding> findings) {
    return result == WheelMatchLevel.UNKNOWN
        ? new CheckNotRunResult(summary, causes, remarks, findings)
        : new RebuildCheckResult(
            result, summary, false, passesWithNotes(result, findings), causes, remarks, findings);
  }

  static WheelToSdistStageResult of(WheelMatchLevel result, String summary) {
    return of(result, summary, List.of(), List.of(), List.of());
  }

  /// The same, with the summary that follows from the rest.
  static WheelToSdistStageResult of(
      Release release,
      WheelMatchLevel result,
      List<MismatchOrFailureCause> causes,
      List<String> remarks,
      List<VerificationFinding> findings) {
    return of(
        result,
        ResultAndFindingFormatter.noted(
            passesWithNotes(result, findings),
            ResultAndFindingFormatter.summary(release, result, findings, remarks, causes)),
        causes,
        remarks,
        findings);
  }

  /// What the differences of a rebuild come to.
  static WheelToSdistStageResult ofRebuild(
      Release release,
      ByteForByteMatchStatus archive,
      List<VerificationFinding> findings,
      List<MismatchOrFailureCause> causes,
      List<String> remarks) {
    WheelMatchLevel result = WheelMatchLevel.ofRebuild(archive, findings);
    boolean weaker =
        VerificationFinding.isOwnCodeProven(findings)
            && findings.stream()
                .flatMap(one -> one.code().stream())
                .anyMatch(code -> code.rewritten() > 0);
    return result == WheelMatchLevel.MATCH && archive == ByteForByteMatchStatus.EXCEPT_FOR_TIMES
        ? RebuildCheckResult.exceptForTimes(causes, remarks, findings)
        : of(
            release,
            result,
            Stream.concat(
                    causes.stream(),
                    Stream.of(MismatchOrFailureCause.OTHER_INSTRUCTIONS).filter(_ -> weaker))
                .toList(),
            remarks,
            findings);
  }

  private static boolean passesWithNotes(
      WheelMatchLevel result, List<VerificationFinding> findings) {
    return result.isAsGoodAs(WheelMatchLevel.COMPILED)
        && findings.stream().anyMatch(VerificationFinding::isNote);
  }

  default boolean noted() {
    return false;
  }

  List<MismatchOrFailureCause> causes();

  default List<String> remarks() {
    return List.of();
  }

  /// What a rebuild gave. Without one, that is unknown.
  default WheelMatchLevel result() {
    return WheelMatchLevel.UNKNOWN;
  }

  @Override
  default VerificationResultLabel word() {
    return result().word();
  }

  /// Whether it matches only with the published timestamps.
  default boolean timesCopied() {
    return false;
  }

  /// The same result with other findings.
  default WheelToSdistStageResult with(List<VerificationFinding> others) {
    return of(result(), summary(), causes(), remarks(), others);
  }
}
