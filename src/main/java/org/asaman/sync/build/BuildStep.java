package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.pinning.LockAndBuildResult;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.WheelDownloadPlan;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.SingleTargetBuildPlan;
import org.asaman.build.service.WheelBuildService;
import org.asaman.formats.requirements.Release;
import org.asaman.host.event.ProgressEvent;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.PythonFinder;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;

/// The build step of `asaman sync` and `asaman verify wheels`. It updates an outdated lock in
/// memory, and then builds the missing wheels of a plan. The new wheels stay in the cache.
public record BuildStep(WheelBuildService engine, BuildPlanner planner, BuildPurpose purpose) {
  public BuildResults run(BuildResults start) throws InterruptedException {
    Optional<Prefetch> prefetch = Prefetch.begin(start.plan(), planner);
    try {
      purpose.beforeDownloads();
      prefetch.ifPresent(Prefetch::start);
      BuildResults results = lock(start);
      SyncProject project = results.plan().project();
      if (!project.needsNewLock()) {
        // Each target gets a new plan, as a wheel built for an earlier Python may also fit it.
        for (SyncTarget target : project.targets()) {
          results = build(results, target);
        }
      }
      return results;
    } finally {
      prefetch.ifPresent(Prefetch::close);
    }
  }

  private BuildResults lock(BuildResults start) throws InterruptedException {
    SyncProject project = start.plan().project();
    if (project.needsNewLock()) {
      return new LockUpdater(engine, planner)
          .run(start, request -> purpose.beforeBuilds(project, request), true);
    }
    planner.warnAboutUnusedSettings(project.request().build(), project.currentLock().orElseThrow());
    purpose.beforeBuilds(project, project.request());
    return start;
  }

  private BuildResults build(BuildResults results, SyncTarget target) throws InterruptedException {
    SyncPlan plan = results.plan();
    List<PlannedWheel> missing =
        plan.wheels(target).stream()
            .filter(planned -> purpose.needs(planned) && !results.hasFailed(planned.line()))
            .toList();
    if (missing.isEmpty()) {
      return results;
    }
    planner.listener().onEvent(new ProgressEvent.Stage("building for Python " + target.key()));
    BuildPlan wheels =
        planBuilds(planner, purpose.request(plan, target), target, missing, purpose.isStrict());
    LockAndBuildResult result =
        engine.build(
            new SingleTargetBuildPlan(
                wheels, Optional.empty(), purpose.destination(plan, target, wheels.python())),
            planner);
    return results.with(target.key(), result.outcomes(), engine.store());
  }

  /// Returns a build plan for just this wheel, even if the project already has the wheel.
  static BuildPlan planSingleBuild(BuildPlanner planner, SyncPlan plan, PlannedWheel planned) {
    SyncTarget target = planned.target();
    return planner.planSync(
        buildRequest(planner, plan, target),
        target.input(),
        target.lock(),
        List.of(planned.toBuild(/* strict= */ false)),
        List.of());
  }

  /// Returns the build options for one target, which is a Python version on a platform.
  static BuildRequest buildRequest(BuildPlanner planner, SyncPlan plan, SyncTarget target) {
    return new PythonFinder(plan.request(), planner).buildRequest(List.of(target.python()));
  }

  /// Returns the [BuildPlan] that builds or downloads these wheels for one target, using the sync's
  /// options.
  public static BuildPlan planBuilds(
      BuildPlanner planner, SyncPlan plan, SyncTarget target, List<PlannedWheel> wheels) {
    return planBuilds(
        planner, buildRequest(planner, plan, target), target, wheels, /* strict= */ false);
  }

  /// Returns the engine's plan for the missing wheels of one target.
  ///
  /// @param strict whether to fail if the index does not list the file of a pinned build tool
  private static BuildPlan planBuilds(
      BuildPlanner planner,
      BuildRequest request,
      SyncTarget target,
      List<PlannedWheel> missing,
      boolean strict) {
    Map<Release, PackageBuildPlan> packages = new LinkedHashMap<>();
    List<WheelDownloadPlan> published = new ArrayList<>();
    for (PlannedWheel planned : missing) {
      if (planned.action() == PlannedWheel.Action.BUILD) {
        packages.putIfAbsent(planned.lockedRelease(), planned.toBuild(strict));
      } else {
        published.add(planned.toDownload());
      }
    }
    return planner.planSync(
        request, target.input(), target.lock(), List.copyOf(packages.values()), published);
  }
}
