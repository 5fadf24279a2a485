package org.asaman.sync.check;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.check.WheelCheck;
import org.asaman.engine.event.ProgressListener;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.sync.build.PlannedWheelChecker;
import org.asaman.sync.plan.PlanRestrictions;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Warns if a new wheel that was built with `build-python` requires a package that the
/// application's lock lacks. An old `setup.py` may choose its dependencies by the Python version
/// that runs it.
final class BuildPythonDependencyCheck implements WheelCheck<PlannedWheel> {
  private final Map<Release, Set<String>> missing = new TreeMap<>();
  private final SyncPlan plan;

  BuildPythonDependencyCheck(PlannedWheelChecker checker) {
    this.plan = checker.plan();
  }

  @Override
  public Optional<Problem> check(PlannedWheel planned) {
    if (planned.usesBuildPython() && !plan.project().listed().has(planned.chosenWheel())) {
      missingDependencies(planned)
          .forEach(name ->
              missing
                  .computeIfAbsent(planned.lockedRelease(), _ -> new TreeSet<>())
                  .add(name.value()));
    }
    return Optional.empty();
  }

  @Override
  public void finish(ProgressListener listener) {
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

  private Stream<ProjectName> missingDependencies(PlannedWheel planned) {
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
