package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.toolchain.platform.PythonBuildTarget;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.sync.read.SyncRequest;

/// The error of a failed sync: one line for each failure, and a suggested command.
///
/// @param failedOn the first target for which each package failed
record FailureSummary(
    SyncRequest request,
    List<String> commandLine,
    PublishedWheelFinder publishedWheels,
    Map<ProjectName, PythonBuildTarget> failedOn) {
  private static final int LONGEST_CAUSE = 100;
  private static final String FIX = "--fix";

  AsamanException of(List<PackageBuildOutcome.Failed> all) {
    Map<String, PackageBuildOutcome.Failed> failures = new TreeMap<>();
    all.forEach(failed -> failures.putIfAbsent(failed.subject(), failed));
    List<Problem> problems =
        all.stream().map(PackageBuildOutcome.Failed::problem).distinct().toList();
    List<String> lines = new ArrayList<>();
    Set<OnlyBinaryOptionValue> published = new TreeSet<>();
    boolean fix = false;
    boolean retry = false;
    for (PackageBuildOutcome.Failed failed : failures.values()) {
      Optional<SuggestedBuildSettings> advice =
          FailedBuildFixer.adviceFor(failed).filter(_ -> request.mode() != SyncRequest.Mode.FIX);
      Optional<OnlyBinaryOptionValue> unbuildable =
          failed
              .project()
              .filter(_ -> advice.isEmpty() && isBuildProblem(failed.problem()))
              .map(name ->
                  publishedWheels.toAvoid(
                      name, failedOn.getOrDefault(name, request.kind().targets().getFirst())))
              .filter(publishedWheels::isBuilt);
      Optional<OnlyBinaryOptionValue> taken = unbuildable.filter(publishedWheels::fits);
      taken.ifPresent(published::add);
      fix |= advice.isPresent();
      retry |=
          failed.problem().rootCause() instanceof Problem.IndexFailed
              || failed.problem().rootCause() instanceof Problem.RemoteFailed;
      lines.add(
          failed.subject()
              + ": "
              + advice.map(SuggestedBuildSettings::reason).orElseGet(() -> cause(failed))
              + (unbuildable.filter(publishedWheels::lacksWheel).isPresent()
                  ? "; no published wheel fits"
                  : ""));
    }
    List<String> command = new ArrayList<>(commandLine);
    if (fix || !published.isEmpty()) {
      command.removeAll(List.of("--locked", FIX));
      List<String> added = new ArrayList<>(fix ? List.of(FIX) : List.of());
      OnlyBinaryOptionValue.formatOptions(List.copyOf(published))
          .forEach(option -> added.addAll(List.of(option.split(" ", 2))));
      command.addAll(command.contains("--") ? command.indexOf("--") : command.size(), added);
    }

    return new AsamanException(
        new Problem.PackagesFailed(
            problems,
            lines,
            fix || retry || !published.isEmpty()
                ? Optional.of(new Hint.Command("to go on, run", command))
                : Optional.empty()));
  }

  /// Whether `--only-binary` is a safe suggestion for this error. It never is after a hash
  /// mismatch.
  private static boolean isBuildProblem(Problem problem) {
    return switch (problem.rootCause()) {
      case Problem.BuildFailed _, Problem.BadArchive _, Problem.BadWheel _ -> true;
      // Of missing files, only a missing sdist counts: its error points to a line in the user's
      // lock.
      case Problem.NotFound _ -> problem instanceof Problem.AtLine;
      // This matches a file that only the build needs, such as a Rust crate that cannot be fetched.
      case Problem.BadFile _ -> problem instanceof Problem.BuildDependencyFailed;
      case Problem.UnresolvedBuildRequirements tools -> !tools.indexUnreachable();
      default -> false;
    };
  }

  private static String cause(PackageBuildOutcome.Failed failed) {
    Problem problem = failed.problem().rootCause();
    String text =
        switch (problem) {
          case Problem.BuildFailed build when build.logExcerpt().isEmpty() ->
              build.message().withoutHints().oneLine();
          case Problem.BuildFailed build when build.message().causes().isEmpty() ->
              build.message().summary() + ": " + build.logExcerpt().getLast().strip();
          case Problem.BuildFailed build -> build.message().causes().getLast();
          case Problem.NotFound missing when missing.isMissingSdist() ->
              "no " + Problem.NotFound.SDIST;
          default -> ProblemFormatter.oneLine(problem).replaceFirst("; .*", "");
        };
    return DisplayTextSanitizer.truncate(text.replace(failed.subject() + ": ", ""), LONGEST_CAUSE);
  }
}
