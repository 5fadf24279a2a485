package org.asaman.sync.update;

import java.util.List;
import java.util.Set;
/// Collects what [HiddenRequirementFinder] needs to judge the packages that are new to a project.
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.proof.check.update.HiddenRequirementFinder;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;

final class AddedPackages {
  private AddedPackages() {}

  /// @param previousNames the packages that the project has had wheels of; empty for a new project
  /// @param isKnown tests whether the project has already used the source of a planned wheel
  static HiddenRequirementFinder createFinder(
      ProjectUpdateCheck check, Set<ProjectName> previousNames, Predicate<PlannedWheel> isKnown) {
    SyncPlan plan = check.plan();
    List<PlannedWheel> present =
        plan.wheels().stream()
            .filter(planned -> planned.wheel().filter(WheelFile::exists).isPresent())
            .toList();
    return new HiddenRequirementFinder(
        plan.wheels().stream()
            .map(planned -> planned.lockedRelease().name())
            .filter(name -> !previousNames.contains(name))
            .collect(Collectors.toSet()),
        present.stream().map(planned -> planned.chosenWheel().file()).distinct().toList(),
        present.stream()
            .filter(planned ->
                !previousNames.isEmpty()
                    && isKnown.test(planned)
                    && planned.line().target() instanceof RequirementTarget.Named)
            .map(PlannedWheel::lockedRelease)
            .distinct()
            .toList());
  }
}
