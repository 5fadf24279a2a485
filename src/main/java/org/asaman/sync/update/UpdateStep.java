package org.asaman.sync.update;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.check.update.PackageUpdate;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.Fact;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.verifiedfile.CheckComment;

/// Runs the update check in `asaman sync`. The sync hands its verdicts to the gate.
public final class UpdateStep {
  private final WheelBuildService engine;
  private final SyncLog log;
  private final UpdateScope scope;
  private final Map<Release, CheckComment> checkComments = new HashMap<>();
  private int trustedCount;

  public UpdateStep(WheelBuildService engine, SyncLog log, UpdateScope scope) {
    this.scope = scope;
    this.engine = engine;
    this.log = log;
  }

  /// Returns the [CheckComment]s to write into the verified file (`verified-*.txt`), as computed by
  /// the last [#run].
  public Map<Release, CheckComment> checkComments() {
    return Map.copyOf(checkComments);
  }

  /// Checks the updates of a plan that has all its wheels, and returns their verdicts.
  public VerificationRunResult run(SyncPlan plan) throws InterruptedException {
    VerificationRunResult releases = checkReleases(plan);
    VerificationRunResult others = DirectReferenceCheck.run(plan, engine.store());
    return new VerificationRunResult(
        Stream.of(releases, others).flatMap(run -> run.evaluatedWheels().stream()).toList(),
        releases
            .coverage()
            .withChanges(
                Stream.of(releases, others)
                    .flatMap(run -> run.coverage().changes().stream())
                    .toList()));
  }

  private VerificationRunResult checkReleases(SyncPlan plan) throws InterruptedException {
    SyncRequest request = plan.request();
    VerifiedFileIndex listed = plan.project().listed();
    checkComments.clear();
    StoppedUpdates stopped = new StoppedUpdates(plan.project());
    if (request.locked()) {
      checkComments.putAll(listed.checkComments());
      List<String> stops =
          checkComments.values().stream()
              .filter(comment ->
                  comment.status() == CheckComment.Status.UNREACHABLE
                      && stopped.contains(comment.release()))
              .map(comment ->
                  comment.release().displayName()
                      + " is listed as unchecked, but a sync has since stopped it")
              .toList();
      if (!stops.isEmpty()) {
        throw request.wouldChange(request.verifiedFile(), stops);
      }
      reportPending(request);
      return unchecked(Fact.IS_LOCKED_SYNC);
    }
    VerificationConfig settings = request.layout().rootSettings().verify();
    boolean isEnabled = settings.checksUpdates();
    Map<Release, List<PlannedWheel>> updates = UpdateBaseline.groupByRelease(plan);
    if (!isEnabled && listed.checkComments().isEmpty()) {
      return unchecked(Fact.UPDATE_CHECK_IS_OFF);
    }
    UpdateBaseline baseline = UpdateBaseline.ofWorkingTree(plan, engine.store());
    baseline.saveFirstPins();
    for (List<PlannedWheel> wheels : updates.values()) {
      baseline
          .findComment(wheels.getFirst())
          .filter(CheckComment::isInFile)
          .ifPresent(this::addComment);
    }
    updates.values().removeIf(wheels -> wheels.stream().allMatch(baseline::isKnown));
    switch (scope) {
      case NEW ->
          keepComments(
              updates,
              listed,
              comment ->
                  comment.status() == CheckComment.Status.UNREACHABLE
                      && !stopped.contains(comment.release()));
      case PENDING -> {}
      // The check of the backlog can record their stops, and one of those must not keep it from
      // starting.
      case ALL -> keepComments(updates, listed, CheckComment::isPending);
    }
    if (updates.isEmpty()) {
      return new VerificationRunResult(List.of(), VerificationScope.NONE);
    }
    ProjectUpdateCheck check =
        new ProjectUpdateCheck(
            engine,
            engine.newPlanner(plan.project().files(), log),
            plan,
            settings,
            request.sources().mayBuild());
    if (isEnabled && request.build().bundle().isEmpty()) {
      return check(updates, baseline, check, request.readPolicy());
    }
    Predicate<PlannedWheel> isTrusted =
        planned ->
            baseline.isFirstSync(planned)
                && !PackageUpdate.isRecent(planned.lockedFile(), Instant.now());
    updates.values().removeIf(wheels -> wheels.stream().allMatch(isTrusted));
    updates.values().stream()
        .map(new CheckCommentFactory(check, baseline)::ofSkipped)
        .forEach(this::addComment);
    if (isEnabled && !updates.isEmpty()) {
      log.skippedOffline(OnlineCheck.REPOSITORIES);
    }
    return unchecked(isEnabled ? Fact.IS_OFFLINE_SYNC : Fact.UPDATE_CHECK_IS_OFF);
  }

  /// Returns the result of a sync that compares no update. The gate judges its reason.
  private static VerificationRunResult unchecked(Fact reason) {
    return new VerificationRunResult(List.of(), VerificationScope.NONE.withOnlyFact(reason));
  }

  /// Takes out the releases that the verified file already lists with such a comment.
  private void keepComments(
      Map<Release, List<PlannedWheel>> updates,
      VerifiedFileIndex listed,
      Predicate<CheckComment> filter) {
    for (CheckComment comment : listed.checkComments().values()) {
      List<PlannedWheel> wheels = updates.get(comment.release());
      if (filter.test(comment)
          && wheels != null
          && wheels.stream().map(PlannedWheel::chosenWheel).allMatch(listed::has)) {
        addComment(comment);
        updates.remove(comment.release());
      }
    }
  }

  private void reportPending(SyncRequest request) {
    List<String> names =
        checkComments.values().stream()
            .filter(CheckComment::isPending)
            .map(comment -> comment.release().displayName())
            .sorted()
            .toList();
    if (!names.isEmpty() && request.writesCheckComments()) {
      Message note =
          Message.of(
              "some updates are still unchecked: " + ProblemFormatter.abbreviateList(names, 8),
              Hint.of("to check them, run the sync without `--locked`"));
      long trusted = checkComments.values().stream().filter(CheckComment::isOnlyTrusted).count();
      log.note(
          trusted == 0
              ? note
              : note.withDetail(
                      "your first sync also trusted "
                          + ProblemFormatter.pluralize(trusted, "release")
                          + " without a comparison")
                  .withHints(Hint.of("to compare those too, add `--check-all`")));
    }
  }

  private void addComment(CheckComment comment) {
    checkComments.put(comment.release(), comment);
  }

  private VerificationRunResult check(
      Map<Release, List<PlannedWheel>> updates,
      UpdateBaseline baseline,
      ProjectUpdateCheck check,
      VerificationPolicy policy)
      throws InterruptedException {
    Map<Release, CheckComment> trusted = check.findTrusted(updates, baseline);
    checkComments.putAll(trusted);
    trustedCount = trusted.size();
    updates.keySet().removeAll(trusted.keySet());
    Map<Release, UpdateCheckResult> results =
        check.run(
            updates, baseline, release -> baseline.describe(release, /* writesComment= */ true));
    VerificationRunResult run =
        evaluate(
            updates.values().stream().flatMap(List::stream).toList(),
            results,
            policy,
            check.plan().project(),
            (trusted.isEmpty()
                    ? VerificationScope.NONE
                    : VerificationScope.NONE.withOnlyFact(Fact.TRUSTS_FIRST_PINS))
                .withChanges(baseline.compare(updates).listChanges()));
    if (!run.passes()) {
      return run;
    }
    CheckCommentFactory comments = new CheckCommentFactory(check, baseline);
    updates.forEach((release, wheels) ->
        addComment(comments.ofResult(wheels, Objects.requireNonNull(results.get(release)))));
    return run;
  }

  private VerificationRunResult evaluate(
      List<PlannedWheel> wheels,
      Map<Release, UpdateCheckResult> results,
      VerificationPolicy policy,
      SyncProject project,
      VerificationScope coverage) {
    StoppedUpdates earlierStops = new StoppedUpdates(project);
    List<WheelVerificationVerdict> verdicts = new ArrayList<>();
    for (PlannedWheel planned : wheels) {
      Release release = planned.publicRelease();
      UpdateCheckResult update = Objects.requireNonNull(results.get(release));
      WheelVerificationVerdict verdict =
          policy.evaluate(WheelVerificationResult.ofUpdate(planned.chosenWheel().id(), update));
      verdicts.add(verdict);
      if (verdict.fails()) {
        // On a closed network, the user must be able to accept a stop and go on.
        if (!update.isIncomplete()) {
          earlierStops.add(release);
        }
        if (project.listed().has(planned.chosenWheel())) {
          log.warn(
              Message.of(
                  release.displayName()
                      + ": an earlier sync has already installed this release, unchecked",
                  Hint.of("if you do not trust it, lock another version and run `asaman sync`")));
        }
      }
    }
    return new VerificationRunResult(verdicts, coverage);
  }

  /// Says how many new releases [#run] has trusted because the project's first lock had them.
  public void reportTrusted(SyncRequest request) {
    if (trustedCount > 0) {
      log.note(
          "trusted "
              + ProblemFormatter.pluralize(trustedCount, "locked release")
              + " without a comparison with git",
          request.syncHint("to compare each release with its commit, run", List.of("--check-all")));
    }
  }

  /// Reports the result of [#run], once the gate has let the sync pass.
  public void report(VerificationRunResult run) {
    if (!run.evaluatedWheels().isEmpty()) {
      log.report(new SyncChange.Checked(run));
    }
    run.updates().values().stream()
        .filter(UpdateCheckResult::isIncomplete)
        .findFirst()
        .ifPresent(update -> {
          log.requestRetry();
          log.note(
              Message.of("the next sync tries again to reach the code host")
                  .withCause(update.obstacle().orElseThrow().detail()));
        });
  }
}
