package org.asaman.sync.build;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.pinning.LockAndBuildResult;
import org.asaman.build.plan.BuildLockCollector;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.LockfileUpdatePlan;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.build.service.SingleTargetBuildPlan;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.PythonFinder;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;

/// Pins the build tools of new and changed packages, and builds their wheels in the same pass. The
/// updated lock stays in memory.
public record LockUpdater(WheelBuildService engine, BuildPlanner planner) {
  /// Returns the plan with the updated lock, for `--dry-run`. It builds no wheel of the project.
  public SyncPlan preview(SyncPlan plan) throws InterruptedException {
    BuildResults results = run(BuildResults.start(plan), _ -> {}, false);
    PackageBuildOutcome.throwIfAnyFailed(results.outcomes());
    return results.plan();
  }

  /// Like [#preview], but keeps the old lock if a package cannot be pinned. The build reports that.
  SyncPlan tryLock(SyncPlan plan) throws InterruptedException {
    return run(BuildResults.start(plan), _ -> {}, false).plan();
  }

  /// Returns the results with the updated lock, or the old lock if a package could not be pinned.
  ///
  /// @param beforeBuilds receives the request once the exact Python versions are known
  BuildResults run(BuildResults before, Consumer<SyncRequest> beforeBuilds, boolean buildsWheels)
      throws InterruptedException {
    SyncProject project = before.plan().project();
    LockUpdateOptions upgrade = before.plan().upgrade();
    ProgressListener log = planner.listener();
    PythonFinder pythons = new PythonFinder(project.request(), planner);
    log.onEvent(new ProgressEvent.Stage("preparing the builds"));
    List<LockfileUpdatePlan> plans =
        planner.planLock(
            pythons.buildRequest(project.targets().stream().map(SyncTarget::python).toList()),
            upgrade);
    SyncRequest request =
        pythons.withFullVersions(
            plans.stream()
                .filter(LockfileUpdatePlan::isTarget)
                .map(plan -> LockedInterpreter.of(plan.unlockedPlan().python()))
                .toList());
    beforeBuilds.accept(request);

    BuildResults results = before;
    BuildLockCollector locks = new BuildLockCollector(project.committedLock(), upgrade);
    for (LockfileUpdatePlan plan : plans) {
      LockedInterpreter python = LockedInterpreter.of(plan.unlockedPlan().python());
      log.onEvent(new ProgressEvent.Stage("building for Python " + python.target()));
      BuildLockCollector.Step step = locks.next(plan, builtWheels(results));
      LockAndBuildResult result =
          engine.build(
              buildsWheels
                  ? target(step.plan(), python, results)
                  : SingleTargetBuildPlan.forLock(step.plan(), _ -> false, Map.of()),
              planner);
      locks.finish(step, result.lock());
      // The wheels of a `build-python` count for the first target, and the others share them.
      PythonBuildTarget key =
          plan.isTarget() ? python.target() : project.targets().getFirst().key();
      results = results.with(key, result.outcomes(), engine.store());
    }
    if (locks.result().isEmpty()) {
      return results;
    }
    MultiTargetBuildLock lock = locks.result().get();
    planner.warnAboutUnusedNames(request.build(), upgrade.withoutCrates(lock), lock);
    SyncProject relocked =
        ProjectReader.withLock(project, new PythonFinder(request, planner), lock);
    return new BuildResults(results.plan().with(relocked), results.outcomes(), results.failedOn());
  }

  /// Returns the wheels that this run has built, and the current ones that earlier syncs have
  /// built.
  private static Map<Release, Path> builtWheels(BuildResults results) {
    SyncPlan plan = results.plan();
    VerifiedFileIndex listed = plan.project().listed();
    Set<WheelFile> outdated =
        plan.wheels(PlannedWheel.Action.BUILD).stream()
            .flatMap(planned -> planned.wheel().stream())
            .collect(Collectors.toSet());
    Map<Release, Path> wheels = new HashMap<>();
    Stream.concat(plan.project().allWheels().stream(), plan.fetched().stream())
        .filter(wheel ->
            listed.has(wheel)
                && !outdated.contains(wheel)
                && (wheel.record().isPresent() || listed.hasName(wheel)))
        .forEach(wheel -> wheels.put(wheel.release(), wheel.file()));
    PackageBuildOutcome.builtWheels(results.outcomes())
        .forEach(wheel -> wheels.put(WheelName.of(wheel.file()).release(), wheel.file()));
    return wheels;
  }

  /// Decides what to lock and build for one Python. If a package already has a wheel that might be
  /// reused, it is locked but not built.
  private static SingleTargetBuildPlan target(
      LockfileUpdatePlan lock, LockedInterpreter python, BuildResults results) {
    SyncPlan plan = results.plan();
    Set<Path> outdated =
        plan.wheels().stream()
            .filter(
                planned -> planned.isMissing() && planned.target().key().equals(python.target()))
            .flatMap(planned -> planned.wheel().stream())
            .map(WheelFile::file)
            .collect(Collectors.toSet());
    Map<Release, Path> existing = new HashMap<>();
    Stream.concat(
            Stream.concat(plan.project().allWheels().stream(), plan.fetched().stream())
                .filter(plan.project().listed()::has)
                .map(WheelFile::file)
                .filter(file -> !outdated.contains(file)),
            results.outcomes().stream().flatMap(outcome -> outcome.outputFile().stream()))
        .forEach(file -> {
          WheelName name = WheelName.of(file);
          if (python.canInstall(name)) {
            existing.put(name.release(), file);
          }
        });
    // The load test must not see the wheel of a package that has left the application's lock.
    List<RequirementLine> lines = lock.unlockedPlan().inputs().getFirst().lines();
    existing.keySet().removeIf(release -> lines.stream().noneMatch(line -> line.allows(release)));
    Predicate<RequirementLine> needsBuild =
        line -> !results.hasFailed(line) && existing.keySet().stream().noneMatch(line::allows);
    return SingleTargetBuildPlan.forLock(lock, needsBuild, existing);
  }
}
