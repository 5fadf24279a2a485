package org.asaman.sync.build;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.sync.build.BuildEffortEstimator.DownloadPolicy;
import org.asaman.sync.build.BuildEffortEstimator.Effort;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Predicts the notes and warnings that the builds of a sync would print, for `--dry-run`. It may
/// download sdists into the cache, but never runs their code.
///
/// @param command the command line, for hints that add an option to it
public record DryRunNotes(SyncPlan plan, BuildPlanner planner, List<String> command) {
  private static final int MAX_NAMED_PACKAGES = 4;

  /// The messages of a dry run.
  ///
  /// @param failure why the sync would fail
  public record Result(List<Message> notes, Optional<AsamanException> failure) {}

  /// Returns the notes that a sync would print for these builds, and its error if a build is
  /// certain to fail.
  ///
  /// @param builds the wheels to build, excluding those that `--wheels-from` can supply
  /// @throws AsamanException if an `only-binary` package has no wheel, or if one of the project's
  ///   Pythons cannot use a wheel that was built with `build-python`
  public Result of(List<PlannedWheel> builds) throws InterruptedException {
    DiskCacheStore store = planner.resources().store();
    PublishedWheelFinder published = new PublishedWheelFinder(plan, planner);
    published.requireOnlyBinaryWheels();
    BuildForecast forecast = new BuildForecast(plan, store);
    List<PlannedWheel> uncached = builds.stream().filter(forecast::needsBuild).toList();
    BuildResults unbuildable = new UnbuildablePackageFinder(plan, published, planner).find(builds);
    BuildEffortEstimator estimator =
        new BuildEffortEstimator(
            plan,
            uncached.stream().filter(planned -> !unbuildable.hasFailed(planned.line())).toList(),
            published,
            store,
            DownloadPolicy.ANY);
    published.warnOfYanked(
        Stream.concat(uncached.stream(), plan.wheels(PlannedWheel.Action.DOWNLOAD).stream())
            .toList(),
        planner.listener());
    List<Message> notes = new ArrayList<>();
    List<String> unknown =
        estimator.find(Effort.UNKNOWN).keySet().stream().map(ProjectName::value).toList();
    if (!unknown.isEmpty()) {
      String names = ProblemFormatter.abbreviateList(unknown, MAX_NAMED_PACKAGES);
      notes.add(
          Message.of("cannot tell how long these builds take: " + names)
              .withCause("their source is in git, or could not be downloaded or read"));
    }
    SortedMap<ProjectName, Duration> longBuilds = estimator.find(Effort.LONG);
    List<ProjectName> compiled =
        Stream.concat(estimator.find(Effort.SHORT).keySet().stream(), longBuilds.keySet().stream())
            .toList();
    new MuslImageCheck(plan, planner)
        .run(planned ->
            published.compiles(planned)
                || planned.line().project().filter(compiled::contains).isPresent());
    if (!plan.project().needsNewLock()) {
      BuildPythonCheck check = new BuildPythonCheck();
      AsamanException.throwIfAny(
          plan.wheels().stream()
              .filter(planned -> !planned.isMissing())
              .sorted(Comparator.comparing(PlannedWheel::lockedRelease))
              .flatMap(planned -> check.check(planned).stream())
              .toList());
    }
    if (!longBuilds.isEmpty()) {
      notes.add(
          BuildNoteFormatter.describe(longBuilds)
              .withHints(
                  new BuildNoteFormatter(plan, published, new SyncCommandLine(command))
                      .offerHints(longBuilds, unbuildable.failedOn().keySet(), "run")));
    }
    return new Result(notes, FailureSummary.of(unbuildable, command, published, store));
  }
}
