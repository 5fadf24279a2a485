package org.asaman.sync.build;

import java.util.List;
import java.util.Optional;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.sync.log.CratePatch;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.plan.WheelMarks;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.write.SettingsWriter;
import org.asaman.sync.write.WriteStep;

/// Gets every missing wheel of a sync. It runs [BuildStep], repeats it to fix failures, and checks
/// the new wheels.
///
/// @param command the command line, for hints that add an option to it
/// @param review gets the finished plan before any file is written, and may throw to stop the sync
public record SyncBuilder(
    WheelBuildService engine,
    SyncLog log,
    List<String> command,
    LongBuildPolicy longBuilds,
    Review review) {
  public interface Review {
    void run(SyncPlan plan) throws InterruptedException;
  }

  /// Reads and plans the project again, after its settings have changed.
  public interface Replanner {
    SyncPlan plan(ProjectConfig settings) throws InterruptedException;
  }

  /// Builds the missing wheels, and returns the completed plan. Writes the build lock even if a
  /// build fails, provided that every package is pinned, so that the pins are not lost.
  ///
  /// @throws AsamanException with every failure, and a suggested command
  public SyncPlan build(SyncPlan plan, Replanner replanner) throws InterruptedException {
    SyncRequest request = plan.request();
    BuildPlanner planner = engine.newPlanner(plan.project().files(), log);
    PublishedWheelFinder published = new PublishedWheelFinder(plan, planner);
    BuildAnnouncer announcer =
        new BuildAnnouncer(plan, published, engine.store(), log, command, longBuilds);
    log.setObserver(announcer);
    log.setMessageAdapter(
        new OnlyBinaryHintAdapter(plan, published, new SyncCommandLine(command))::adapt);
    published.requireOnlyBinaryWheels();
    BuildResults unbuildable =
        new UnbuildablePackageFinder(plan, published, planner)
            .find(plan.wheels(PlannedWheel.Action.BUILD));
    Optional<AsamanException> refusal =
        FailureSummary.of(unbuildable, command, published, engine.store());
    if (refusal.isPresent()) {
      // Save the settings before failing. The error's hints refer to the `[tool.asaman.sync]`
      // table, which does not exist yet on a first sync.
      SettingsWriter.savePending(plan.project(), request, log);
      throw refusal.get();
    }
    BuildResults results;
    try (announcer) {
      results =
          new BuildStep(engine, planner, new BuildForSync(planner, log, Optional.of(announcer)))
              .run(BuildResults.start(plan));
    }

    results = checkWheels(results, planner);
    if (request.fixesBuilds()) {
      FailedBuildFixer.Attempts attempts =
          (settings, failedOn) ->
              retry(new BuildResults(replanner.plan(settings), List.of(), failedOn), announcer);
      results = new FailedBuildFixer(request.settingsPath(), attempts, log).run(results);
    }
    new BuildForecast(results.plan(), engine.store()).markNewWheelsCached();
    if (request.fixesBuilds()) {
      List<CratePatch> patches = new CrateUpgradeStep(engine, log).completeLocks(results);
      if (!patches.isEmpty()) {
        return buildAgain(SettingsWriter.saveAndRead(patches, log), replanner);
      }
    }
    BuildPlanner finalPlanner = engine.newPlanner(results.plan().project().files(), log);
    results =
        new BuildResults(
            new OwnToolStep(engine, finalPlanner).run(results.plan()),
            results.outcomes(),
            results.failedOn());
    SyncProject project = results.plan().project();
    PlannedWheelChecker checker = new PlannedWheelChecker(engine, finalPlanner, results);
    List<PackageBuildOutcome.Failed> unloadable = checker.run(PlannedWheelChecker.SHARED);
    checker.run(PlannedWheelChecker.FINAL);
    List<PackageBuildOutcome.Failed> failures = checker.results().failures();
    if (failures.isEmpty()) {
      review.run(results.plan());
    }
    if (unloadable.isEmpty()) {
      new WriteStep(engine, log).writeLock(results.plan());
    } else if (request.savesFiles() && !request.kind().equals(request.kind().oldestFirst())) {
      log.note(
          Message.of("reordering your Python versions, so that the oldest one builds first")
              .withCause(
                  "the wheel of "
                      + unloadable.getFirst().subject()
                      + " cannot be imported in all of them"));
      return buildAgain(
          SettingsWriter.saveAndRead(project, project.request().oldestFirst(), log), replanner);
    }

    if (!failures.isEmpty()) {
      throw new FailureSummary(plan, command, published, engine.store(), results.failedOn())
          .of(failures);
    }
    SyncPlan tagged = new BuildTagStep(engine.store()).run(results.plan());
    WheelMarks marks = new WheelMarks(tagged.request(), engine.store());
    for (int i = 0; i < tagged.wheels().size(); i++) {
      PlannedWheel before = results.plan().wheels().get(i);
      if (before.needsBuildTag() && marks.isTrusted(before)) {
        marks.markTrusted(tagged.wheels().get(i));
      }
    }
    return tagged;
  }

  private SyncPlan buildAgain(ProjectConfig settings, Replanner replanner)
      throws InterruptedException {
    return new SyncBuilder(engine, log, command, LongBuildPolicy.ANSWERED, review)
        .build(replanner.plan(settings), replanner);
  }

  private BuildResults retry(BuildResults start, BuildAnnouncer announcer)
      throws InterruptedException {
    announcer.onSettingsChanged(start.plan());
    BuildPlanner planner = engine.newPlanner(start.plan().project().files(), log);
    return checkWheels(
        new BuildStep(engine, planner, new BuildForSync(planner, log, Optional.empty())).run(start),
        planner);
  }

  /// Runs the checks whose failures `--fix` may mend.
  private BuildResults checkWheels(BuildResults results, BuildPlanner planner)
      throws InterruptedException {
    PlannedWheelChecker checker = new PlannedWheelChecker(engine, planner, results);
    checker.run(PlannedWheelChecker.FIXABLE);
    return checker.results();
  }
}
