package org.asaman.sync.build;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.SingleTargetBuildPlan;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Builds a wheel from modified source code, so that a check can compare it with the real wheel.
/// The build uses the tools that the build lock pins.
public record ComparisonBuildRunner(WheelBuildService engine, BuildPlanner planner, SyncPlan plan) {

  /// Builds the unmodified wheel unless it is cached, and then runs `task`. The builder that `task`
  /// receives is valid only until `task` returns.
  ///
  /// @throws AsamanException if this machine cannot reproduce the project's wheel, or if `task`
  ///   throws
  public <T> T run(PlannedWheel planned, SingleTargetBuildPlan.ComparisonTask<T> task)
      throws InterruptedException {
    if (plan.request().kind().hermetic() && !LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
      throw cannotBuildError();
    }
    BuildPlan build = BuildStep.planSingleBuild(planner, plan, planned);
    List<T> results = new CopyOnWriteArrayList<>();
    SingleTargetBuildPlan.Destination destination =
        new SingleTargetBuildPlan.ToComparison((builder, wheel) -> {
          requireChosenWheel(planned, wheel);
          return results.add(task.run(builder, wheel));
        });
    PackageBuildOutcome.throwIfAnyFailed(
        engine
            .build(new SingleTargetBuildPlan(build, Optional.empty(), destination), planner)
            .outcomes());
    return results.getFirst();
  }

  private void requireChosenWheel(PlannedWheel planned, BuiltWheel wheel) {
    if (!wheel.digest().equals(planned.chosenWheel().digest())) {
      throw AsamanException.usage(
          Message.of(
              "a build on this machine gives another wheel",
              plan.request().verifyHint("to see how they differ, run")));
    }
  }

  static AsamanException cannotBuildError() {
    return AsamanException.usage(
        Message.of(
            "that takes a build, which cannot run here",
            Hint.of("run the command where you build your wheels")));
  }
}
