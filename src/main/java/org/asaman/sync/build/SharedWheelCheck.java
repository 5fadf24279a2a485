package org.asaman.sync.build;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.service.SingleTargetBuildPlan;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.NormalizedWheelFileList;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.PythonFinder;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Checks that a wheel with the stable ABI loads in each Python that shares it.
record SharedWheelCheck(WheelBuildService engine, BuildPlanner planner) {
  /// Returns a failure for each wheel that a Python cannot load.
  List<PackageBuildOutcome.Failed> run(BuildResults results) throws InterruptedException {
    SyncPlan plan = results.plan();
    List<PackageBuildOutcome.Failed> failures = new ArrayList<>();
    for (SyncTarget target : plan.project().targets()) {
      List<WheelFile> shared =
          plan.wheels(target).stream()
              .filter(planned ->
                  planned.action() == PlannedWheel.Action.SHARE
                      && planned.entry().isPresent()
                      && !results.hasFailed(planned.line()))
              .map(PlannedWheel::chosenWheel)
              .filter(wheel -> !wheel.name().isForAnyPlatform())
              .toList();
      shared.forEach(wheel -> checkModuleNames(wheel, target).ifPresent(failures::add));
      // The load test needs the target's Python, so it runs only for a new wheel or a new target.
      boolean isNewTarget =
          plan.project().committedLock().flatMap(lock -> lock.find(target.key())).isEmpty();
      List<Path> untested =
          shared.stream()
              .filter(wheel ->
                  wheel.name().tags().stream().anyMatch(tag -> tag.abi().startsWith("abi3")))
              .filter(wheel -> isNewTarget || !plan.project().listed().has(wheel))
              .map(WheelFile::file)
              .toList();
      if (failures.isEmpty() && !untested.isEmpty()) {
        failures.addAll(
            PackageBuildOutcome.failures(
                runLoadTest(
                    engine,
                    planner,
                    plan,
                    target,
                    new SingleTargetBuildPlan.ToLoadTest(plan.finished(target), untested))));
      }
    }
    return failures;
  }

  private static Optional<PackageBuildOutcome.Failed> checkModuleNames(
      WheelFile wheel, SyncTarget target) {
    String python = target.key().python();
    if (PythonVersionName.OLDEST_FIRST.compare(python, "3.15") >= 0) {
      return Optional.empty();
    }
    return ZipArchive.listFileNames(wheel.file()).orElse(List.of()).stream()
        .filter(NormalizedWheelFileList::needsPython315)
        .findFirst()
        .map(path ->
            PackageBuildOutcome.Failed.rejected(
                wheel.release(),
                new Problem.BadFile(
                    wheel.fileName(),
                    "Python "
                        + python
                        + " cannot find the module "
                        + DisplayTextSanitizer.escape(path),
                    Hint.of("to rebuild the wheel, run `asaman sync` without `--locked`"))));
  }

  /// Runs a load test with the Python of a target, and returns its failures.
  static List<PackageBuildOutcome> runLoadTest(
      WheelBuildService engine,
      BuildPlanner planner,
      SyncPlan plan,
      SyncTarget target,
      SingleTargetBuildPlan.Destination test)
      throws InterruptedException {
    BuildPlan system =
        planner.planSync(
            new PythonFinder(plan.request(), planner).buildRequest(List.of(target.python())),
            target.input(),
            target.lock(),
            List.of(),
            List.of());
    return engine
        .build(new SingleTargetBuildPlan(system, Optional.empty(), test), planner)
        .outcomes();
  }
}
