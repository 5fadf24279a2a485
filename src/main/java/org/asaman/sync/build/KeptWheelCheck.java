package org.asaman.sync.build;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.build.loadtest.KeptWheel;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.service.SingleTargetBuildPlan;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Tests that a kept wheel still loads after the application has updated a package that the wheel
/// was built with, such as numpy. Without such an update, it starts nothing.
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
    List<KeptWheel> wheels = new ArrayList<>();
    for (PlannedWheel planned : updates.isEmpty() ? List.<PlannedWheel>of() : finished) {
      WheelFile wheel = planned.chosenWheel();
      boolean wasTested =
          planned.action() == PlannedWheel.Action.KEEP
              && (wheel.origin() == WheelFile.Origin.BUILT
                  || wheel.origin() == WheelFile.Origin.CACHED);
      PackageBuildConfig config =
          target.input().config().forPackage(wheel.release().name(), wheel.release().version());
      boolean needsTest =
          !wheel.name().isForAnyPlatform() || config.get(PackageSettings.IMPORTS).isPresent();
      if (planned.entry().isEmpty()
          || wasTested
          || !needsTest
          || results.hasFailed(planned.line())) {
        continue;
      }
      LockedPackage entry = plan.original(planned).entry().orElseThrow();
      Set<ProjectName> updatedTools =
          entry.buildRequirements().stream()
              .filter(tool ->
                  updates.stream()
                      .anyMatch(
                          update -> update.name().equals(tool.name()) && !update.equals(tool)))
              .map(Release::name)
              .collect(Collectors.toSet());
      if (!updatedTools.isEmpty()) {
        wheels.add(
            new KeptWheel(
                wheel.file(),
                entry,
                config.file(),
                updatedTools,
                findPreviousWheels(plan.project(), target, updates)));
      }
    }
    return wheels;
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
