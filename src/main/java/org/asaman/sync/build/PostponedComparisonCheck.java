package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.check.PostponedComparisons;
import org.asaman.engine.build.check.WheelCheck;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.service.SingleTargetBuildPlan;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;

/// Compares built wheels with their published wheels, if an earlier sync had to postpone that
/// because the index was unavailable. To do so, it requests each build again. The result comes from
/// the cache, but goes through all checks of a new wheel. A failure is only a warning, because the
/// project already uses these wheels.
public final class PostponedComparisonCheck implements WheelCheck<PlannedWheel> {
  private final PlannedWheelChecker checker;
  private final SyncPlan plan;
  private final PostponedComparisons postponed;
  private final List<PlannedWheel> pending = new ArrayList<>();

  public PostponedComparisonCheck(PlannedWheelChecker checker) {
    this.checker = checker;
    this.plan = checker.plan();
    this.postponed = new PostponedComparisons(checker.engine().store());
  }

  @Override
  public Optional<Problem> check(PlannedWheel planned) {
    if (planned.action() == PlannedWheel.Action.KEEP
        && !planned.chosenWheel().isNewlyBuilt()
        && postponed.isPending(planned.chosenWheel().digest())
        && plan.request().sources().mayBuild()
        && plan.request().build().bundle().isEmpty()
        && new BuildForecast(plan, postponed.store()).isCached(planned)) {
      pending.add(planned.with(PlannedWheel.Action.BUILD, planned.wheel()));
    }
    return Optional.empty();
  }

  @Override
  public void finish(ProgressListener log) throws InterruptedException {
    try {
      for (SyncTarget target : plan.project().targets()) {
        List<PlannedWheel> wheels =
            pending.stream().filter(wheel -> wheel.target().key().equals(target.key())).toList();
        if (!wheels.isEmpty()) {
          compare(target, wheels, log);
        }
      }
    } catch (AsamanException | MachineSetupException _) {
      log.onEvent(new ProgressEvent.UncacheableRun());
      log.verbose("cannot compare the built wheels with the published wheels yet");
    }
  }

  private void compare(SyncTarget target, List<PlannedWheel> wheels, ProgressListener log)
      throws InterruptedException {
    PackageIndexClient index = plan.project().indexesOfBuilds(checker.planner()).sdistIndex();
    if (index.isIndexDisabled()) {
      return;
    }
    // This throws if the index is still unavailable.
    var _ = index.listFiles(wheels.getFirst().lockedRelease());
    log.onEvent(new ProgressEvent.Stage("comparing earlier wheels with the published wheels"));
    wheels.forEach(wheel -> postponed.countRetry(wheel.chosenWheel().digest()));

    SingleTargetBuildPlan build =
        new SingleTargetBuildPlan(
            BuildStep.planBuilds(checker.planner(), plan, target, wheels),
            Optional.empty(),
            new SingleTargetBuildPlan.ToCache(plan.finished(target)));
    List<PackageBuildOutcome.Failed> failures =
        PackageBuildOutcome.failures(checker.engine().build(build, checker.planner()).outcomes());
    for (PackageBuildOutcome.Failed failure : failures) {
      if (failure.problem().isTransient()) {
        throw new AsamanException(failure.problem());
      }
      log.warn(
          Message.of("a wheel from an earlier sync fails its checks")
              .withCause(ProblemFormatter.message(failure.problem())));
    }
    // If one wheel fails, the differences of the other wheels are not reported. So run the
    // comparison again without the failed wheels.
    List<PlannedWheel> others =
        wheels.stream()
            .filter(wheel ->
                failures.stream()
                    .noneMatch(failure -> failure.project().equals(wheel.line().project())))
            .toList();
    if (!others.isEmpty() && others.size() < wheels.size()) {
      compare(target, others, log);
    }
  }
}
