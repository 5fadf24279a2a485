package org.asaman.sync;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.host.git.LocalGitRevision;
import org.asaman.sync.check.OwnToolCheck;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.plan.WheelMarks;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.update.SyncRevision;

/// The wheels and pins in a project's files that neither its default branch lists, nor this machine
/// has checked. Nobody reviews generated files, so these may be anything.
///
/// @param branch the default branch, such as `origin/main`
record BranchChanges(String branch, List<PlannedWheel> wheels, List<OwnProjectPins> ownTools) {
  private static final BranchChanges NONE = new BranchChanges("", List.of(), List.of());

  /// Finds none with `--no-build`. If the checkout knows no default branch, it finds only the pins
  /// that this sync has added.
  ///
  /// @param python the Python of the environment to install into. Wheels for others do not run here
  static BranchChanges find(SyncPlan plan, Optional<LockedInterpreter> python, WheelMarks marks) {
    SyncProject project = plan.project();
    if (!plan.request().sources().mayBuild()) {
      return NONE;
    }
    List<PlannedWheel> wheels =
        plan.wheels(PlannedWheel.Action.KEEP).stream()
            .filter(planned -> !plan.addsWheel(planned) && !marks.isTrusted(planned))
            .filter(planned ->
                python.filter(own -> own.canInstall(planned.chosenWheel().name())).isPresent())
            .toList();
    List<OwnProjectPins> ownTools =
        project.currentLock().orElseThrow().projects().stream()
            .filter(pins -> !marks.isTrusted(pins))
            .toList();
    Optional<String> ref =
        wheels.isEmpty() && ownTools.isEmpty()
            ? Optional.empty()
            : SyncRevision.findDefaultBranch(project);
    Optional<SyncRevision> base =
        ref.flatMap(name -> SyncRevision.of(name, project, marks.store()));
    if (base.isEmpty()) {
      return new BranchChanges(
          "", List.of(), OwnToolCheck.findNew(ownTools, project::committedLock));
    }
    // The marks outlast the default branch, which moves on while the user works on an older one.
    Map<Boolean, List<PlannedWheel>> byNovelty =
        wheels.stream()
            .collect(
                Collectors.partitioningBy(
                    planned -> planned.isNewTo(base.get().listed(), plan.request())));
    byNovelty.getOrDefault(false, List.of()).forEach(marks::markTrusted);
    List<OwnProjectPins> newTools = OwnToolCheck.findNew(ownTools, base.get()::lock);
    ownTools.stream().filter(pins -> !newTools.contains(pins)).forEach(marks::markTrusted);
    return new BranchChanges(
        LocalGitRevision.shortenRef(ref.orElseThrow()),
        byNovelty.getOrDefault(true, List.of()),
        newTools);
  }
}
