package org.asaman.sync.build;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.plan.PureWheelCheck;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.sync.plan.PlanRestrictions;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;

/// Checks the wheels of `build-python` against the targets that install them.
final class BuildPythonCheck {
  private BuildPythonCheck() {}

  /// Returns a failure for each wheel that a target cannot use. A build checks this too, but a new
  /// target gets the wheel without a build.
  static List<PackageBuildOutcome.Failed> failures(SyncPlan plan) {
    Map<Release, PackageBuildOutcome.Failed> failures = new TreeMap<>();
    for (PlannedWheel planned : wheels(plan)) {
      WheelFile wheel = planned.chosenWheel();
      Release release = planned.lockedRelease();
      PureWheelCheck.findMismatch(wheel.name(), wheel.file(), planned.target().lock().interpreter())
          .map(reason ->
              PureWheelCheck.buildPythonError(
                  release.name(), planned.target().input().config().settingsFile(), reason))
          .map(message ->
              new Problem.BuildFailed(
                  release.displayName(), message, List.of(), "", Optional.empty()))
          .ifPresent(problem ->
              failures.putIfAbsent(release, PackageBuildOutcome.Failed.rejected(release, problem)));
    }
    return List.copyOf(failures.values());
  }

  private static List<PlannedWheel> wheels(SyncPlan plan) {
    return plan.wheels().stream()
        .filter(planned ->
            !planned.isMissing()
                && planned.entry().isPresent()
                && planned.buildLock().hermeticToolchain().isPresent()
                && planned.target().input().buildPython(planned.line()).isPresent())
        .toList();
  }

  /// Warns if a new wheel needs a package that the application's lock lacks. An old `setup.py` may
  /// choose its dependencies by the Python that runs it.
  static void warnOfMissingDependencies(SyncPlan plan, ProgressListener listener) {
    Map<Release, Set<String>> missing = new TreeMap<>();
    for (PlannedWheel planned : wheels(plan)) {
      Release release = planned.lockedRelease();
      if (!plan.project().listed().has(planned.chosenWheel())) {
        missingDependencies(plan, planned)
            .forEach(
                name -> missing.computeIfAbsent(release, _ -> new TreeSet<>()).add(name.value()));
      }
    }
    missing.forEach((release, names) ->
        listener.warn(
            Message.of(
                    "%s needs %s, which %s lacks"
                        .formatted(
                            release.displayName(),
                            ProblemFormatter.abbreviateList(
                                List.copyOf(names), PlanRestrictions.MOST_NAMED),
                            plan.request().input()))
                .withCause(
                    "its build script may have chosen the dependencies for the Python in `build-python`")
                .withHints(
                    Hint.of(
                        "add what is missing to your dependencies, or try a newer `build-python`"))));
  }

  private static Stream<ProjectName> missingDependencies(SyncPlan plan, PlannedWheel planned) {
    Map<String, String> markers = planned.target().markers();
    Set<ProjectName> locked =
        plan.project().input().allEntries().stream()
            .filter(line -> line.appliesTo(markers))
            .flatMap(line -> line.project().stream())
            .collect(Collectors.toSet());
    return WheelMetadataReader.readRequirements(planned.chosenWheel().file()).stream()
        .filter(requirement -> requirement.appliesTo(markers, Set.of()))
        .map(Requirement::name)
        .filter(name -> !locked.contains(name));
  }
}
