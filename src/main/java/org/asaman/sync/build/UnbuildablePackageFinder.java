package org.asaman.sync.build;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.loadtest.EmbeddedPythonAdvisor;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.source.fetch.SdistFetchRequest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Finds the builds that are certain to fail, so that a sync can stop before it compiles anything.
/// It never runs a package's code.
///
/// If a build looks likely to fail, this class fetches its source just as the build would. So it
/// reports the same error as the build, and accepts an sdist that exists only in the cache.
record UnbuildablePackageFinder(
    SyncPlan plan, PublishedWheelFinder publishedWheels, DiskCacheStore store) {

  /// Returns one failure for each package that cannot be built, for the first target on which it
  /// fails.
  BuildResults find(List<PlannedWheel> builds) throws InterruptedException {
    List<Optional<PackageBuildOutcome.Failed>> failures =
        ParallelTasks.mapIo(builds, this::predictFailure);
    BuildResults results = BuildResults.start(plan);
    for (int i = 0; i < builds.size(); i++) {
      PlannedWheel planned = builds.get(i);
      if (failures.get(i).isPresent() && !results.hasFailed(planned.line())) {
        results = results.with(planned.target().key(), List.of(failures.get(i).get()), store);
      }
    }
    return results;
  }

  private Optional<PackageBuildOutcome.Failed> predictFailure(PlannedWheel planned) {
    if (!isSuspect(planned)) {
      return Optional.empty();
    }
    SdistFetchRequest request = SdistPrefetcher.request(planned);
    Optional<Problem> problem;
    try {
      problem =
          new EmbeddedPythonAdvisor(
                  new SdistPrefetcher(store, publishedWheels.index()).fetch(planned),
                  planned.target().key().python())
              .predictFailure()
              .filter(_ -> embedsPython(planned));
    } catch (AsamanException e) {
      // Ignore an index failure, because the index may be back when the build runs.
      problem =
          Optional.of(request.addContext(e.problem()))
              .filter(cause -> !(cause.rootCause() instanceof Problem.IndexFailed));
    } catch (MachineSetupException _) {
      problem = Optional.empty(); // The build reports it, if it happens again.
    }
    return problem.map(cause ->
        new PackageBuildOutcome.Failed(request.subject(), request.project(), cause, Duration.ZERO));
  }

  /// Returns true if the build is likely enough to fail that its source should be fetched in
  /// advance. This must be true for only a few packages, because all builds wait for these
  /// downloads.
  private boolean isSuspect(PlannedWheel planned) {
    RequirementLine line = planned.line();
    return line.target() instanceof RequirementTarget.Unbuildable
        || embedsPython(planned)
        || publishedWheels.lacksSdist(planned)
        // This release has never been built, so the user's patches may not apply to it.
        || (planned.isFromIndex()
            && planned.entry().isEmpty()
            && planned.target().input().isPatched(line));
  }

  /// Returns true if the package is known to embed a Python interpreter, and this sync's build
  /// rules reject wheels that do.
  private boolean embedsPython(PlannedWheel planned) {
    return plan.request().kind().hermetic()
        && plan.request().kind().rules().requiresLoadTest()
        && planned.isFromIndex()
        && planned.line().project().filter(EmbeddedPythonAdvisor::isKnown).isPresent()
        && !new BuildForecast(plan, store).mayKeepAfterRelock(planned);
  }
}
