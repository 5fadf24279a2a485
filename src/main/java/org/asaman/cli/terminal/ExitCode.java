package org.asaman.cli.terminal;

import org.asaman.formats.problem.Problem;

/// The process exit codes of asaman.
public final class ExitCode {
  public static final int OK = 0;

  /// The exit code for a failed build, reproducibility check or verification.
  public static final int FAILED = 1;

  /// The exit code for invalid arguments or unreadable input.
  public static final int USAGE = 2;

  public static final int BUG = 70;

  /// The exit code after Ctrl-C (SIGINT).
  public static final int INTERRUPTED = 130;

  private ExitCode() {}

  /// Returns the exit code for a command that fails with `problem`.
  public static int forProblem(Problem problem) {
    return switch (problem) {
      case Problem.Usage _,
          Problem.InvalidInput _,
          Problem.BadFile _,
          Problem.StaleLock _,
          Problem.InvalidPin _,
          Problem.BadInterpreter _ ->
          ExitCode.USAGE;
      case Problem.BuildDependencyFailed dependencyFailure ->
          forProblem(dependencyFailure.problem());
      case Problem.AtLine problemAtLine -> forProblem(problemAtLine.problem());
      case Problem.PackagesFailed packageFailures ->
          forProblem(new Problem.Multiple(packageFailures.problems()));
      case Problem.Multiple multipleProblems ->
          multipleProblems.problems().stream()
              .mapToInt(ExitCode::forProblem)
              .max()
              .orElse(ExitCode.FAILED);
      case Problem.BadArchive _,
          Problem.BadWheel _,
          Problem.HashMismatch _,
          Problem.IndexFailed _,
          Problem.RemoteFailed _,
          Problem.NotFound _,
          Problem.Quarantined _,
          Problem.BadTool _,
          Problem.UnresolvedBuildRequirements _,
          Problem.Outdated _,
          Problem.DependencyCycle _,
          Problem.BuildFailed _,
          Problem.IncompletePatch _,
          Problem.SandboxUnavailable _ ->
          ExitCode.FAILED;
      case Problem.Bug _ -> ExitCode.BUG;
    };
  }
}
