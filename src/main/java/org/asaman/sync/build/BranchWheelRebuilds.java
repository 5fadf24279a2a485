package org.asaman.sync.build;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelContentsComparison;
import org.asaman.gate.facts.Fact;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.plan.WheelMarks;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Rebuilds the wheels that the default branch does not list, and compares them with the project's.
///
/// @param branch the default branch, such as `origin/main`
/// @param command the command line, for hints that add an option to it
public record BranchWheelRebuilds(
    WheelBuildService engine, SyncLog log, String branch, List<String> command) {
  /// Returns a stop for each wheel that differs from its rebuild. Skips published wheels, and those
  /// that this machine has built.
  ///
  /// @throws AsamanException if a rebuild would take long, or fails
  public List<WheelVerificationResult> run(SyncPlan plan, List<PlannedWheel> wheels)
      throws InterruptedException {
    WheelMarks marks = new WheelMarks(plan.request(), engine.store());
    List<WheelFile> files =
        wheels.stream()
            .filter(planned -> planned.entry().isPresent() && !marks.wasBuilt(planned))
            .map(PlannedWheel::chosenWheel)
            .toList();
    if (files.isEmpty()) {
      return List.of();
    }
    SyncPlan toBuild =
        plan.withFetched(plan.fetched(), planned -> !files.contains(planned.chosenWheel()));
    BuildPlanner planner = engine.newPlanner(plan.project().files(), log);
    requireShortBuilds(toBuild, planner);
    String names = ProblemFormatter.abbreviateList(toBuild.subjects(PlannedWheel.Action.BUILD), 5);
    log.console().note("rebuilding what " + branch + " does not list, before it can run: " + names);
    SyncPlan rebuilt = build(toBuild, planner, names);
    List<WheelVerificationResult> stops = new ArrayList<>();
    for (int i = 0; i < plan.wheels().size(); i++) {
      PlannedWheel planned = plan.wheels().get(i);
      if (planned.action() == PlannedWheel.Action.KEEP && files.contains(planned.chosenWheel())) {
        WheelFile own = rebuilt.wheels().get(i).chosenWheel();
        marks.markBuilt(planned, own.hash());
        if (!own.hash().equals(planned.chosenWheel().hash())) {
          stops.add(describeDifference(planned.chosenWheel(), own, plan.request()));
        }
      }
    }
    return List.copyOf(stops);
  }

  private void requireShortBuilds(SyncPlan plan, BuildPlanner planner) throws InterruptedException {
    BuildForecast forecast = new BuildForecast(plan, engine.store());
    SortedMap<ProjectName, Duration> longBuilds =
        new BuildEffortEstimator(
                plan,
                plan.wheels().stream().filter(forecast::needsBuild).toList(),
                new PublishedWheelFinder(plan, planner),
                engine.store(),
                BuildEffortEstimator.DownloadPolicy.ANY)
            .find(BuildEffortEstimator.Effort.LONG);
    if (longBuilds.isEmpty()) {
      return;
    }
    SyncRequest request = plan.request();
    // `verify wheels` refuses a project whose generated files are out of date.
    Hint rebuild =
        plan.project().newLock().isPresent()
            ? Hint.of(
                "to build it here, delete its wheel from " + request.output() + " and sync again")
            : Hint.command(
                "to rebuild it once, run", "asaman", "verify", request.output(), "--since", branch);
    throw AsamanException.usage(
        Message.of(
                "a wheel that " + branch + " does not list needs a long rebuild before it can run")
            .withCause(BuildNoteFormatter.describe(longBuilds))
            .withHints(
                rebuild,
                noBuildHint(),
                Hint.of("or wait until it is merged, and run `git fetch`")));
  }

  private Hint noBuildHint() {
    return Hint.command(
        "if you trust this branch, install what is committed with",
        new SyncCommandLine(command).with(List.of("--no-build")).arguments());
  }

  private SyncPlan build(SyncPlan plan, BuildPlanner planner, String names)
      throws InterruptedException {
    try {
      BuildPurpose purpose = new BuildForSync(planner, log, Optional.empty(), /* isStrict= */ true);
      BuildResults results = new BuildStep(engine, planner, purpose).run(BuildResults.start(plan));
      PackageBuildOutcome.throwIfAnyFailed(results.outcomes());
      return results.plan();
    } catch (AsamanException e) {
      throw AsamanException.usage(
          Message.of("cannot rebuild what " + branch + " does not list: " + names)
              .withCause(ProblemFormatter.message(e.problem()))
              .withHints(noBuildHint()),
          e);
    }
  }

  private WheelVerificationResult describeDifference(
      WheelFile wheel, WheelFile rebuilt, SyncRequest request) {
    List<String> paths =
        List.copyOf(
            new WheelContentsComparison(
                    WheelContents.read(wheel.file()).orElse(WheelContents.UNKNOWN),
                    WheelContents.read(rebuilt.file()).orElse(WheelContents.UNKNOWN))
                .changedFiles()
                .keySet());
    return WheelVerificationResult.ofFault(
        wheel.id(),
        Fact.DIFFERS_FROM_REBUILD,
        new AcceptedFinding.Cause("differs-from-rebuild", wheel.fileName(), wheel.digest().hash()),
        Message.of("the wheel differs from its rebuild, and " + branch + " does not list it")
            .withAbbreviatedDetails(paths)
            .withHints(
                request.verifyHint("to see how it differs, run"),
                Hint.of(
                    "to use your own build, delete the wheel and its lines in "
                        + request.verifiedFile()
                        + ", and run `asaman sync`")));
  }
}
