package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.check.WheelCheck;
import org.asaman.build.steps.check.WheelCheckStage;
import org.asaman.build.steps.loadtest.WheelLoadChecker;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;
import org.jspecify.annotations.Nullable;

/// Runs one stage of wheel checks on every wheel of a sync, whether it is new, reused or shared
/// between targets. Each check receives this object in its constructor, and runs on all wheels
/// before the next check starts.
public final class PlannedWheelChecker {
  /// The checks whose failures `--fix` can try to repair by building the wheel again. They run
  /// after the builds, and again after each such retry.
  public static final WheelCheckStage<PlannedWheelChecker, PlannedWheel> FIXABLE =
      new WheelCheckStage<>();

  /// The checks of wheels that several Pythons share, which run after the last build. If one fails,
  /// the sync starts again and builds with the oldest Python first.
  public static final WheelCheckStage<PlannedWheelChecker, PlannedWheel> SHARED =
      new WheelCheckStage<>();

  /// The last checks that run before the sync decides whether it has failed.
  public static final WheelCheckStage<PlannedWheelChecker, PlannedWheel> FINAL =
      new WheelCheckStage<>();

  private final WheelBuildService engine;
  private final BuildPlanner planner;
  private BuildResults results;

  /// The session for import tests on the current target. It is null until a check calls
  /// [#loadChecker].
  private WheelBuildService.@Nullable ImportSession session;

  PlannedWheelChecker(WheelBuildService engine, BuildPlanner planner, BuildResults results) {
    this.engine = engine;
    this.planner = planner;
    this.results = results;
  }

  /// Runs all checks of a stage on every wheel. Returns the failures, and also adds them to
  /// [#results].
  List<PackageBuildOutcome.Failed> run(WheelCheckStage<PlannedWheelChecker, PlannedWheel> stage)
      throws InterruptedException {
    List<PackageBuildOutcome.Failed> failures = new ArrayList<>();
    for (Function<PlannedWheelChecker, WheelCheck<PlannedWheel>> constructor :
        stage.select(engine.wheelChecks())) {
      WheelCheck<PlannedWheel> check = constructor.apply(this);
      for (SyncTarget target : plan().project().targets()) {
        try {
          for (PlannedWheel planned : plan().wheels(target)) {
            if (!planned.isMissing()) {
              check.check(planned).ifPresent(found -> failures.add(reject(planned, stage, found)));
            }
          }
        } finally {
          if (session != null) {
            session.close();
            session = null;
          }
        }
      }
      check.finish(planner.listener());
    }
    return failures;
  }

  private PackageBuildOutcome.Failed reject(
      PlannedWheel planned, WheelCheckStage<?, ?> stage, Problem problem) {
    // For a shared wheel, report the version in its file name, which may have a label such as
    // `+cpu`.
    Release release =
        stage.equals(SHARED) ? planned.chosenWheel().release() : planned.lockedRelease();
    PackageBuildOutcome.Failed failure = PackageBuildOutcome.Failed.rejected(release, problem);
    results = results.with(planned.target().key(), List.of(failure), engine.store());
    return failure;
  }

  public WheelBuildService engine() {
    return engine;
  }

  public BuildPlanner planner() {
    return planner;
  }

  public SyncPlan plan() {
    return results.plan();
  }

  /// Returns the results of the builds, and the failures of the checks so far.
  public BuildResults results() {
    return results;
  }

  /// Returns the checker that imports wheels with the Python and the other wheels of `target`. The
  /// first call for a target may download that Python.
  public WheelLoadChecker loadChecker(SyncTarget target) throws InterruptedException {
    if (session == null) {
      session =
          engine.openImportSession(
              BuildStep.planBuilds(planner, plan(), target, List.of()), planner);
      session.loadChecker().wheels().addAll(plan().finished(target));
    }
    return session.loadChecker();
  }
}
