package org.asaman.proof.model;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.Release;

/// The link from the sdist to the wheel.
public sealed interface WheelOutcome extends LinkOutcome permits RebuildOutcome, Screening, NotRun {
  /// A [NotRun] for `unknown`, and else a [RebuildOutcome].
  static WheelOutcome of(
      Result result,
      String summary,
      List<Cause> causes,
      List<String> remarks,
      List<Finding> findings) {
    return result == Result.UNKNOWN
        ? new NotRun(summary, causes, remarks, findings)
        : new RebuildOutcome(
            result, summary, false, passesWithNotes(result, findings), causes, remarks, findings);
  }

  static WheelOutcome of(Result result, String summary) {
    return of(result, summary, List.of(), List.of(), List.of());
  }

  /// The same, with the summary that follows from the rest.
  static WheelOutcome of(
      Release release,
      Result result,
      List<Cause> causes,
      List<String> remarks,
      List<Finding> findings) {
    return of(
        result,
        ResultText.noted(
            passesWithNotes(result, findings),
            ResultText.summary(release, result, findings, remarks, causes)),
        causes,
        remarks,
        findings);
  }

  /// What the differences of a rebuild come to.
  static WheelOutcome ofRebuild(
      Release release,
      SameArchive archive,
      List<Finding> findings,
      List<Cause> causes,
      List<String> remarks) {
    Result result = Result.ofRebuild(archive, findings);
    boolean weaker =
        Finding.isOwnCodeProven(findings)
            && findings.stream()
                .flatMap(one -> one.code().stream())
                .anyMatch(code -> code.rewritten() > 0);
    return result == Result.MATCH && archive == SameArchive.EXCEPT_FOR_TIMES
        ? RebuildOutcome.exceptForTimes(causes, remarks, findings)
        : of(
            release,
            result,
            Stream.concat(causes.stream(), Stream.of(Cause.OTHER_INSTRUCTIONS).filter(_ -> weaker))
                .toList(),
            remarks,
            findings);
  }

  private static boolean passesWithNotes(Result result, List<Finding> findings) {
    return result.isAsGoodAs(Result.COMPILED) && findings.stream().anyMatch(Finding::isNote);
  }

  default boolean noted() {
    return false;
  }

  List<Cause> causes();

  default List<String> remarks() {
    return List.of();
  }

  /// What a rebuild gave. Without one, that is unknown.
  default Result result() {
    return Result.UNKNOWN;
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
  default WheelOutcome with(List<Finding> others) {
    return of(result(), summary(), causes(), remarks(), others);
  }
}
