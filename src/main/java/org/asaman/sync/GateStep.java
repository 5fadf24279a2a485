package org.asaman.sync;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.requirements.Release;
import org.asaman.host.event.ProgressEvent;
import org.asaman.rebuild.service.WheelsFromAsamanSync;
import org.asaman.sync.build.BranchWheelRebuilds;
import org.asaman.sync.build.OnlyBinaryWheels;
import org.asaman.sync.check.BuiltWheelCheck;
import org.asaman.sync.check.OwnToolCheck;
import org.asaman.sync.check.SharedModuleCheck;
import org.asaman.sync.check.WithdrawnReleaseCheck;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.plan.WheelMarks;
import org.asaman.sync.update.UpdateStep;

/// Collects what a sync has seen about its updates and new wheels, and asks the gate. It runs after
/// the builds, and before any wheel is written or installed.
///
/// @param command the command line, for hints that add an option to it
/// @param python the Python of the environment; empty with `--no-install`
record GateStep(
    WheelBuildService engine,
    SyncLog log,
    UpdateStep updates,
    PublishedWheelChecker publishedWheels,
    List<String> command,
    Optional<LockedInterpreter> python) {
  /// Checks a plan that has all its wheels.
  ///
  /// @throws SyncStoppedException with every stop and error
  void run(SyncPlan plan) throws InterruptedException {
    WheelMarks marks = new WheelMarks(plan.request(), engine.store());
    plan.wheels(PlannedWheel.Action.KEEP).stream()
        .filter(planned -> planned.chosenWheel().isNewlyBuilt())
        .forEach(planned -> marks.markBuilt(planned, planned.chosenWheel().hash()));
    BranchChanges branch = BranchChanges.find(plan, python, marks);
    List<PlannedWheel> newWheels =
        Stream.concat(plan.wheels().stream().filter(plan::addsWheel), branch.wheels().stream())
            .toList();
    decide(plan, newWheels, branch);
    newWheels.forEach(marks::markTrusted);
    branch.ownTools().forEach(marks::markTrusted);
  }

  private void decide(SyncPlan plan, List<PlannedWheel> newWheels, BranchChanges branch)
      throws InterruptedException {
    VerificationRunResult checkedUpdates = updates.run(plan);
    List<WheelVerificationResult> results =
        new ArrayList<>(
            new OwnToolCheck(plan.project(), engine.newPlanner(plan.project().files(), log))
                .run(branch.ownTools(), _ -> true));
    // Check old wheels too, because a merge can bring two together that are both in the project.
    results.addAll(
        new SharedModuleCheck(plan, engine.resources())
            .run(plan.request().locked() ? List.of() : plan.wheels()));
    if (results.isEmpty()
        && newWheels.isEmpty()
        && checkedUpdates.evaluatedWheels().isEmpty()
        && checkedUpdates.passes()) {
      return;
    }
    VerificationPolicy policy = plan.request().readPolicy();
    results.addAll(check(plan, newWheels, policy));
    requirePass(policy, checkedUpdates, results);

    // The rebuilds come last, because they take longest and run the tools that the branch pins.
    results.addAll(
        new BranchWheelRebuilds(engine, log, branch.branch(), command).run(plan, branch.wheels()));
    requirePass(policy, checkedUpdates, results);
    updates.report(checkedUpdates);
  }

  private void requirePass(
      VerificationPolicy policy,
      VerificationRunResult checkedUpdates,
      List<WheelVerificationResult> results) {
    List<WheelVerificationVerdict> verdicts = new ArrayList<>(checkedUpdates.evaluatedWheels());
    for (WheelVerificationResult result : results) {
      verdicts.add(
          policy.evaluate(
              result.withWheelComparison(result.wheelComparison().mapExplanation(log::adapt))));
    }
    VerificationRunResult run = new VerificationRunResult(verdicts, checkedUpdates.coverage());
    if (!run.passes()) {
      throw new SyncStoppedException(policy, run, SyncStoppedException.Subject.CHANGES);
    }
  }

  private List<WheelVerificationResult> check(
      SyncPlan plan, List<PlannedWheel> wheels, VerificationPolicy policy)
      throws InterruptedException {
    if (wheels.isEmpty()) {
      return List.of();
    }
    log.onEvent(new ProgressEvent.Stage("checking the new wheels"));
    BuildPlanner planner = engine.newPlanner(plan.project().files(), log);
    PackageIndexClients indexes = plan.project().indexesOfBuilds(planner);
    Set<Release> usedTools =
        plan.wheels(PlannedWheel.Action.KEEP).stream()
            .filter(Predicate.not(plan::addsWheel))
            .flatMap(planned -> planned.entry().stream())
            .flatMap(entry -> entry.buildRequirements().stream())
            .collect(Collectors.toSet());
    WithdrawnReleaseCheck.Result pins =
        new WithdrawnReleaseCheck(
                plan,
                pin -> pin.builtEntry().isEmpty() || !usedTools.contains(pin.release()),
                policy,
                log)
            .run(wheels, indexes);
    if (!pins.errors().isEmpty()) {
      return pins.errors();
    }
    List<WheelVerificationResult> results =
        new ArrayList<>(
            new BuiltWheelCheck(engine, planner, plan, indexes.sdistIndex()).run(wheels));
    results.addAll(pins.yankedTools());
    List<WheelsFromAsamanSync.OnlyBinaryWheel> published = new ArrayList<>();
    for (PlannedWheel planned : wheels) {
      results.addAll(pins.findUnlistedTools(planned));
      if (pins.unlistedFiles().contains(planned.lockedFile())) {
        results.add(
            WheelVerificationResult.ofWithdrawn(
                planned.chosenWheel().id(), planned.lockedFile().filename()));
      } else if (planned.published().isPresent()
          && (planned.isFromIndex() || !planned.line().listsOnlyWheels())) {
        published.add(OnlyBinaryWheels.toVerify(planned, /* isNamedInSettings= */ true));
      }
    }
    if (!published.isEmpty()) {
      BuildRequest build = plan.request().build().withPythons(List.of());
      results.addAll(
          publishedWheels.check(
              new WheelsFromAsamanSync(
                  build, plan.project().targets().getFirst().input(), List.of(), published),
              plan.request().readVerifyConfig(),
              policy,
              plan.request().sources().mayBuild()));
    }
    return List.copyOf(results);
  }
}
