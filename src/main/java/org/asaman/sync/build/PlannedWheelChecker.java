package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.asaman.engine.build.check.WheelCheck;
import org.asaman.engine.build.check.WheelCheckStage;
import org.asaman.engine.build.loadtest.WheelLoadChecker;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;
import org.jspecify.annotations.Nullable;

/// Runs the checks of one stage on every wheel of a sync: new wheels, existing ones, and those that
/// several targets share. Each check is constructed with this object, and sees all wheels before
/// the next check starts.
public final class PlannedWheelChecker {
  /// Runs after each round of builds, so that `--fix` can mend the problems.
  public static final WheelCheckStage<PlannedWheelChecker, PlannedWheel> FIXABLE =
      new WheelCheckStage<>();

  /// Runs after the last build, on wheels that several Pythons share. After a failure, the sync
  /// tries again and builds with the oldest Python first.
  public static final WheelCheckStage<PlannedWheelChecker, PlannedWheel> SHARED =
      new WheelCheckStage<>();

  /// Runs last before the sync decides whether it has failed.
  public static final WheelCheckStage<PlannedWheelChecker, PlannedWheel> FINAL =
      new WheelCheckStage<>();

  /// Runs once all wheels have passed and the build lock is written. It is meant for warnings.
  public static final WheelCheckStage<PlannedWheelChecker, PlannedWheel> ACCEPTED =
      new WheelCheckStage<>();

  private final WheelBuildService engine;
  private final BuildPlanner planner;
  private BuildResults results;

  /// The import test of the target that is being checked, if a check has asked for it.
  private WheelBuildService.@Nullable ImportSession session;

  PlannedWheelChecker(WheelBuildService engine, BuildPlanner planner, BuildResults results) {
    this.engine = engine;
    this.planner = planner;
    this.results = results;
  }

  /// Runs the checks of a stage, and returns their failures. It also adds them to [#results].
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
              check
                  .check(planned)
                  .map(problem -> reject(planned, stage, problem))
                  .ifPresent(failures::add);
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
    // Errors about a shared wheel use the wheel's version, which may have a label such as `+cpu`.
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
      BuildRequest request = BuildStep.buildRequest(planner, plan(), target);
      session =
          engine.openImportSession(
              BuildStep.planBuilds(planner, request, target, List.of(), /* strict= */ false),
              planner);
      session.loadChecker().wheels().addAll(plan().finished(target));
    }
    return session.loadChecker();
  }
}
