package org.asaman.sync.build;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.plan.PureWheelCheck;
import org.asaman.build.steps.check.WheelCheck;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.WheelFile;

/// Rejects a wheel that was built with the Python of the `build-python` setting, if one of the
/// project's Pythons cannot use it. The build makes the same check, but no build runs if the user
/// adds a Python later and the wheel is reused.
public final class BuildPythonCheck implements WheelCheck<PlannedWheel> {
  private final Set<Release> rejectedReleases = new HashSet<>();

  /// Reports each release only once, for the first target that cannot use its wheel.
  @Override
  public Optional<Problem> check(PlannedWheel planned) {
    if (!planned.usesBuildPython()) {
      return Optional.empty();
    }
    WheelFile wheel = planned.chosenWheel();
    Release release = planned.lockedRelease();
    return PureWheelCheck.findMismatch(
            wheel.name(), wheel.file(), planned.target().lock().interpreter())
        .filter(_ -> rejectedReleases.add(release))
        .map(reason ->
            PureWheelCheck.buildPythonError(
                release.name(), planned.target().input().config().settingsFile(), reason))
        .map(message -> new Problem.BuildFailed(release.displayName(), message));
  }
}
