package org.asaman.apps.sync;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.event.Event;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// Renews asaman's lock.
record LockStep(
    BuildService service,
    Planner planner,
    SyncRequest request,
    Optional<LockTargets> before,
    SyncLog log) {

  LockTargets run(SyncPlan plan) throws InterruptedException {
    List<SyncTarget> targets = plan.targets();
    List<RequirementsInput> inputs = targets.stream().map(SyncTarget::input).toList();
    PackageChoice recorded = planner.files().lockOf(request.input()).summary().get().recorded();
    boolean sameSelection = recorded.selection().equals(request.build().packages().selection());
    if (request.source().basis() != SyncProject.Basis.SETTINGS
        && !recorded.synced()
        && sameSelection
        && recorded.selection().options().isEmpty()) {
      requireKnownSelection(inputs.getFirst());
    }
    requireSdists(plan, inputs);
    if (!recorded.synced() || !sameSelection) {
      inputs
          .getFirst()
          .omissions()
          .groupsAndExtras(request.input())
          .forEach(text -> planner.listener().on(new Event.Note(text)));
    }
    BuildService.Locked locked =
        service.lock(
            planner,
            new SyncPythons(request, planner)
                .request(targets.stream().map(SyncTarget::python).toList()),
            request.choice());
    log.memory().wrote(request.lockFile());
    if (locked.written()) {
      log.report(new SyncChange.Locked(request.lockFile(), locked.changes()));
    }
    return locked.lock();
  }

  /// Earlier versions of asaman did not record their groups and extras.
  private void requireKnownSelection(RequirementsInput input) {
    List<String> unexplained =
        before.stream()
            .flatMap(lock -> lock.first().releases().stream())
            .filter(input.omissions()::has)
            .map(Release::subject)
            .toList();
    if (!unexplained.isEmpty()) {
      throw AsamanException.badFile(
          request.lockFile(),
          "pins " + Wording.some(unexplained, 3) + " for a group or an extra that it does not name",
          "name it once with --group or --extra, or drop these pins with asaman lock "
              + request.input());
    }
  }

  /// Names all releases without an sdist before anything is downloaded.
  private void requireSdists(SyncPlan plan, List<RequirementsInput> inputs)
      throws InterruptedException {
    List<RequirementLine> lines =
        plan.with(PlannedWheel.Step.BUILD).stream()
            .filter(wheel -> wheel.entry().isEmpty())
            .map(PlannedWheel::line)
            .distinct()
            .toList();
    SdistFinder finder = new SdistFinder(planner.indexes(request.build(), inputs).sdists());
    List<String> names =
        Parallel.fetch(lines, line -> line.project().filter(_ -> finder.hasOnlyWheels(line)))
            .stream()
            .flatMap(Optional::stream)
            .map(ProjectName::value)
            .distinct()
            .sorted()
            .toList();
    if (!names.isEmpty()) {
      throw new AsamanException(
          new Problem.NotFound(
              "source distribution of " + String.join(", ", names),
              "for " + request.input(),
              "to take "
                  + (names.size() == 1 ? "its published wheel" : "their published wheels")
                  + ", run "
                  + request.command()
                  + " --only-binary "
                  + String.join(",", names)));
    }
  }
}
