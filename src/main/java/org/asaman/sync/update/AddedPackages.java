package org.asaman.sync.update;

import java.util.Set;
import java.util.function.Predicate;
import org.asaman.formats.applock.DirectDependencies;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.check.update.HiddenRequirementFinder;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Creates the [HiddenRequirementFinder] that checks the packages which an update adds to a
/// project.
final class AddedPackages {
  private AddedPackages() {}

  /// Returns a finder for all wheels of the plan.
  ///
  /// @param previousNames the packages that the project has used before; empty for a new project
  /// @param isKnown must be true for exactly the releases that this run does not check. Findings
  ///   attributed to an unchecked release would never be reported
  static HiddenRequirementFinder createFinder(
      ProjectUpdateCheck check, Set<ProjectName> previousNames, Predicate<PlannedWheel> isKnown) {
    SyncPlan plan = check.plan();
    return new HiddenRequirementFinder(
        plan.wheels().stream()
            .filter(planned -> planned.action() != PlannedWheel.Action.SHARE)
            .map(planned ->
                new HiddenRequirementFinder.Dependency(
                    planned.lockedRelease(),
                    planned.line(),
                    planned.published().orElseGet(() -> planned.entry().orElseThrow().sdist()),
                    planned.wheel().filter(WheelFile::exists).map(WheelFile::file),
                    planned.wheel().filter(WheelFile::exists).isEmpty() || isKnown.test(planned)))
            .toList(),
        previousNames,
        DirectDependencies.of(plan.project().input()),
        plan.project().targets().stream().map(SyncTarget::markers).toList());
  }
}
