package org.asaman.proof.model;

import java.util.List;
import java.util.concurrent.CancellationException;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;

/// What a problem with one release means for its result.
///
/// @param contradicts whether a file is not the one that the input or the index lists
public record Failure(Cause cause, boolean contradicts) {
  /// Throws the problem if it says nothing about the release.
  public static Failure of(Problem problem) {
    Cause cause =
        switch (problem) {
          case Problem.NotFound missing ->
              missing.description().equals(Problem.NotFound.SDIST)
                  ? Cause.NO_SDIST
                  : Cause.NOT_IN_INDEX;
          case Problem.InvalidPin _ -> Cause.OTHER_INPUTS;
          case Problem.Quarantined _ -> Cause.QUARANTINED;
          case Problem.StaleLock _, Problem.BuildFailed _ -> Cause.BUILD_FAILS;
          case Problem.UnresolvedBuildRequirements unresolved ->
              unresolved.indexUnreachable() ? Cause.NO_ANSWER : Cause.NO_TOOLS;
          case Problem.BadInterpreter _ -> Cause.NO_TOOLS;
          case Problem.BadArchive _,
              Problem.InvalidInput _,
              Problem.BadWheel _,
              Problem.HashMismatch _ ->
              Cause.UNREADABLE;
          case Problem.IndexFailed _, Problem.BadTool _ -> Cause.NO_ANSWER;
          default -> throw new AsamanException(problem);
        };
    return new Failure(
        cause, problem instanceof Problem.BadWheel || problem instanceof Problem.HashMismatch);
  }

  /// Makes any fault in the check of one release a problem of that release, so that the run goes
  /// on.
  public static Problem problemOf(Release release, Throwable fault) {
    return switch (fault) {
      case MachineSetupException ofRun -> throw ofRun;
      case CancellationException stopped -> throw stopped;
      case AsamanException known -> known.problem();
      case OutOfMemoryError _ -> Problem.tooLarge(release.displayName());
      default ->
          new Problem.BadArchive(
              release.displayName(),
              "",
              "could not be checked, for a fault in asaman ("
                  + DisplayTextSanitizer.truncate(fault.toString(), 200)
                  + "); please report it");
    };
  }

  /// The result of a release none of whose wheels could be looked at.
  public VerificationResult resultOf(Release release, List<String> remarks) {
    Result result = contradicts ? Result.DIFFERS : Result.UNKNOWN;
    return VerificationResult.of(
            Artifact.of(release),
            WheelOutcome.of(release, result, List.of(cause), remarks, List.of()))
        .with(contradicts ? Publication.Status.ALTERED : Publication.Status.PUBLISHED);
  }
}
