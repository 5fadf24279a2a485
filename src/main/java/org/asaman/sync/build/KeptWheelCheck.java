package org.asaman.sync.build;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.build.loadtest.KeptWheel;
import org.asaman.engine.build.loadtest.PackagingTools;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.service.SingleTargetBuildPlan;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Tests that a kept wheel still loads after the application has updated a package that the wheel
/// was built with, such as numpy. It also tests a shared wheel on each target that locks another
/// version of such a package than the target that built it. Otherwise it starts nothing.
record KeptWheelCheck(WheelBuildService engine, BuildPlanner planner) {
  /// Returns the results with a failure for each wheel that no longer fits.
  BuildResults run(BuildResults start) throws InterruptedException {
    SyncPlan plan = start.plan();
    if (plan.project().needsNewLock()) {
      return start;
    }
    BuildResults results = start;
    for (SyncTarget target : plan.project().targets()) {
      List<KeptWheel> wheels = findAffectedWheels(results, target);
      if (!wheels.isEmpty()) {
        results =
            results.with(
                target.key(),
                SharedWheelCheck.runLoadTest(
                    engine,
                    planner,
                    plan,
                    target,
                    new SingleTargetBuildPlan.ToUpdateTest(plan.finished(target), wheels)),
                engine.store());
      }
    }
    return results;
  }

  private static List<KeptWheel> findAffectedWheels(BuildResults results, SyncTarget target) {
    SyncPlan plan = results.plan();
    List<PlannedWheel> finished =
        plan.wheels(target).stream().filter(planned -> !planned.isMissing()).toList();
    List<Release> updates =
        finished.stream()
            .map(PlannedWheel::lockedRelease)
            .filter(release -> isNew(release, plan.project(), target))
            .toList();
    List<Release> releases = finished.stream().map(PlannedWheel::lockedRelease).toList();
    List<KeptWheel> wheels = new ArrayList<>();
    for (PlannedWheel planned : finished) {
      WheelFile wheel = planned.chosenWheel();
      boolean isNewWheel =
          wheel.origin() == WheelFile.Origin.BUILT || wheel.origin() == WheelFile.Origin.CACHED;
      // A new wheel was tested with all packages of the target that built it, but with no others.
      List<Release> untestedReleases =
          !isNewWheel
              ? updates
              : planned.action() == PlannedWheel.Action.SHARE ? releases : List.of();
      if (untestedReleases.isEmpty()
          || planned.entry().isEmpty()
          || results.hasFailed(planned.line())) {
        continue;
      }
      PlannedWheel original = plan.original(planned);
      LockedPackage entry = original.entry().orElseThrow();
      Set<ProjectName> updatedTools =
          entry.buildRequirements().stream()
              .filter(
                  tool -> !wheel.name().isForAnyPlatform() || !PackagingTools.contains(tool.name()))
              .flatMap(tool ->
                  untestedReleases.stream()
                      .filter(
                          release -> release.name().equals(tool.name()) && !release.equals(tool)))
              .filter(
                  release -> !isNewWheel || !original.target().lock().releases().contains(release))
              .map(Release::name)
              .collect(Collectors.toSet());
      if (!updatedTools.isEmpty()) {
        Map<ProjectName, Path> workingWheels =
            new HashMap<>(findPreviousWheels(plan.project(), target, updates));
        if (isNewWheel) {
          workingWheels.putAll(findInstallableWheels(plan, original.target(), target));
        }
        wheels.add(
            new KeptWheel(
                wheel.file(),
                entry,
                target
                    .input()
                    .config()
                    .forPackage(wheel.release().name(), wheel.release().version())
                    .file(),
                updatedTools,
                workingWheels));
      }
    }
    return wheels;
  }

  /// Returns those wheels of `builder` that `target` can install too.
  private static Map<ProjectName, Path> findInstallableWheels(
      SyncPlan plan, SyncTarget builder, SyncTarget target) {
    return plan.finished(builder).entrySet().stream()
        .filter(wheel -> target.python().canInstall(WheelName.of(wheel.getValue())))
        .collect(
            Collectors.toMap(
                wheel -> wheel.getKey().name(), Map.Entry::getValue, (first, _) -> first));
  }

  /// Whether the target did not have this release after the last successful sync. A failed sync may
  /// have written the lock, but never the verified file.
  private static boolean isNew(Release release, SyncProject project, SyncTarget target) {
    return !project.listed().has(release)
        || (project.newLock().isPresent()
            && project
                .committedLock()
                .flatMap(lock -> lock.find(target.key()))
                .filter(lock -> lock.releases().contains(release))
                .isEmpty());
  }

  private static Map<ProjectName, Path> findPreviousWheels(
      SyncProject project, SyncTarget target, List<Release> updates) {
    return project.allWheels().stream()
        .filter(wheel ->
            project.listed().has(wheel)
                && target.python().canInstall(wheel.name())
                && updates.stream().noneMatch(wheel.release()::isBuildOf))
        .collect(
            Collectors.toMap(
                wheel -> wheel.release().name(), WheelFile::file, (first, _) -> first));
  }
}
