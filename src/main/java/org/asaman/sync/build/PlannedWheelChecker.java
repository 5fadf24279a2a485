package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.asaman.engine.build.check.WheelCheck;
import org.asaman.engine.build.check.WheelCheckStage;
import org.asaman.engine.build.loadtest.WheelLoadChecker;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.platform.PythonBuildTarget;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.problem.Problem;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.PythonFinder;
import org.asaman.sync.read.SyncTarget;

/// Runs the checks of one stage for every wheel of a sync, whether it is new, kept or shared. Each
/// check gets this object, and sees all wheels before the next check starts.
public final class PlannedWheelChecker {
  /// Runs after each round of builds, so that `--fix` can mend the problems.
  public static final WheelCheckStage<PlannedWheelChecker, PlannedWheel> FIXABLE =
      new WheelCheckStage<>();

  /// Runs after the last build. A problem makes the sync try again, with the oldest Python first.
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
  private final Map<PythonBuildTarget, WheelBuildService.ImportSession> sessions =
      new LinkedHashMap<>();
  private BuildResults results;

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
      try {
        for (PlannedWheel planned : plan().wheels()) {
          if (!planned.isMissing()) {
            check.check(planned).map(problem -> reject(planned, problem)).ifPresent(failures::add);
          }
        }
        check.finish(planner.listener());
      } finally {
        sessions.values().forEach(WheelBuildService.ImportSession::close);
        sessions.clear();
      }
    }
    return failures;
  }

  private PackageBuildOutcome.Failed reject(PlannedWheel planned, Problem problem) {
    PackageBuildOutcome.Failed failure =
        PackageBuildOutcome.Failed.rejected(planned.lockedRelease(), problem);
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

  /// Returns the import test with a target's Python and wheels. The first call for a target may
  /// download that Python.
  public WheelLoadChecker loadChecker(SyncTarget target) throws InterruptedException {
    WheelBuildService.ImportSession session = sessions.get(target.key());
    if (session == null) {
      BuildRequest request =
          new PythonFinder(plan().request(), planner).buildRequest(List.of(target.python()));
      session =
          engine.openImportSession(
              planner.planSync(request, target.input(), target.lock(), List.of(), List.of()),
              planner);
      sessions.put(target.key(), session);
      session.loadChecker().wheels().addAll(plan().finished(target));
    }
    return session.loadChecker();
  }
}
