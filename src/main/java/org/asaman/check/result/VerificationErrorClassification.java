package org.asaman.check.result;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// Classifies an error that occurred while verifying a release, so that the error can be reported
/// as the release's result.
///
/// @param isIntegrityFailure true if a file has the wrong hash or is an invalid wheel
public record VerificationErrorClassification(
    VerificationResultCause cause, boolean isIntegrityFailure) {
  /// Classifies a problem that occurred while verifying a release.
  ///
  /// @throws AsamanException if the problem is not specific to the release
  public static VerificationErrorClassification classify(Problem problem) {
    VerificationResultCause cause =
        switch (problem) {
          case Problem.NotFound notFound ->
              notFound.isUnpublishedSdist()
                  ? VerificationResultCause.NO_SDIST
                  : VerificationResultCause.NOT_IN_INDEX;
          case Problem.InvalidPin _ -> VerificationResultCause.OTHER_INPUTS;
          case Problem.Quarantined _ -> VerificationResultCause.QUARANTINED;
          case Problem.BuildFailed build when build.wasCutShort() ->
              VerificationResultCause.NO_ANSWER;
          case Problem.StaleLock _, Problem.BuildFailed _ -> VerificationResultCause.BUILD_FAILS;
          case Problem.UnresolvedBuildRequirements resolutionFailure ->
              resolutionFailure.indexUnreachable()
                  ? VerificationResultCause.NO_ANSWER
                  : VerificationResultCause.NO_TOOLS;
          case Problem.BadInterpreter _ -> VerificationResultCause.NO_TOOLS;
          case Problem.BadArchive _,
              Problem.InvalidInput _,
              Problem.BadWheel _,
              Problem.HashMismatch _ ->
              VerificationResultCause.UNREADABLE;
          case Problem.IndexFailed _, Problem.BadTool _ -> VerificationResultCause.NO_ANSWER;
          default -> throw new AsamanException(problem);
        };
    return new VerificationErrorClassification(
        cause, problem instanceof Problem.BadWheel || problem instanceof Problem.HashMismatch);
  }

  /// Converts an exception thrown while verifying `release` into a reportable [Problem], so that
  /// the run can continue with other releases. Rethrows cancellations and errors in this machine's
  /// setup.
  public static Problem toReleaseProblem(Release release, Throwable error) {
    MachineSetupException.throwIfExhausted(error);
    return switch (error) {
      case MachineSetupException setupError -> throw setupError;
      case CancellationException cancellation -> throw cancellation;
      case AsamanException asamanError -> asamanError.problem();
      case OutOfMemoryError _ -> Problem.tooLarge(release.displayName());
      default -> {
        String errorText = DisplayTextSanitizer.truncate(error.toString(), 200);
        Message explanation =
            Message.of("a fault in asaman stopped the check of " + release.displayName())
                .withCause(errorText)
                .withHints(Hint.of("please report it with the command that you ran"));
        yield new Problem.BadArchive(
            release.displayName(),
            "",
            "could not be checked, for a fault in asaman (" + errorText + "); please report it",
            Optional.of(explanation));
      }
    };
  }

  /// Returns the error message that reports show for the problem.
  public Message describe(Problem problem) {
    // Reports print the release's name before this message.
    return cause == VerificationResultCause.NO_SDIST && problem instanceof Problem.NotFound notFound
        ? Message.of("has no source distribution " + notFound.location())
        : ProblemFormatter.message(problem);
  }

  /// Creates the result for a release whose wheels could not be inspected because of `problem`.
  public WheelVerificationResult toVerificationResult(Release release, Problem problem) {
    Message message = describe(problem);
    return createResult(release, message, message.withoutHints().lines());
  }

  /// Creates the result for a release that could not be verified, with a generic message such as
  /// "there is no source distribution".
  public WheelVerificationResult toVerificationResult(Release release) {
    return createResult(release, Message.of(cause.description()), List.of());
  }

  private WheelVerificationResult createResult(
      Release release, Message message, List<String> remarks) {
    WheelMatchLevel matchLevel =
        isIntegrityFailure ? WheelMatchLevel.DIFFERS : WheelMatchLevel.UNKNOWN;
    return WheelVerificationResult.of(
            DistributionFileId.of(release),
            WheelToSdistComparisonResult.ofFailure(matchLevel, message, List.of(cause), remarks))
        .withPublicationStatus(
            isIntegrityFailure
                ? WheelPublicationInfo.Status.ALTERED
                : WheelPublicationInfo.Status.PUBLISHED);
  }
}
