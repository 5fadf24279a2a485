package org.asaman.sync.build;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.loadtest.EmbeddedPythonAdvisor;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.toolchain.hermetic.MatchingLibraryCheck;
import org.asaman.formats.config.BuiltInPackageSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Finds the builds that are certain to fail, so that a sync can stop before it compiles anything.
/// It never runs a package's code.
///
/// If a build looks likely to fail, this class fetches its source just as the build would. So it
/// reports the same error as the build, and accepts an sdist that exists only in the cache.
record UnbuildablePackageFinder(
    SyncPlan plan, PublishedWheelFinder publishedWheels, BuildPlanner planner) {

  /// Returns one failure for each package that cannot be built, for the first target on which it
  /// fails.
  BuildResults find(List<PlannedWheel> builds) throws InterruptedException {
    List<Optional<PackageBuildOutcome.Failed>> failures =
        ParallelTasks.mapIo(builds, this::predictFailure);
    BuildResults results = BuildResults.start(plan);
    for (int i = 0; i < builds.size(); i++) {
      PlannedWheel planned = builds.get(i);
      if (failures.get(i).isPresent() && !results.hasFailed(planned.line())) {
        results = results.with(planned.target().key(), List.of(failures.get(i).get()), store());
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
      SourcePackage source = new SdistPrefetcher(store(), publishedWheels.index()).fetch(planned);
      problem =
          new EmbeddedPythonAdvisor(source, planned.target().key().python())
              .predictFailure()
              .filter(_ -> embedsPython(planned))
              .or(() -> findMissingLibrary(planned, source).map(request::addContext));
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
        || needsMatchingLibrary(planned)
        || publishedWheels.lacksSdist(planned)
        // This release has never been built, so the user's patches may not apply to it.
        || (planned.isFromIndex()
            && planned.entry().isEmpty()
            && planned.target().input().isPatched(line));
  }

  private DiskCacheStore store() {
    return planner.resources().store();
  }

  private BuiltInPackageSettings defaults(PlannedWheel planned) {
    return plan.request().kind().rules().defaults(planned.target().key().platform());
  }

  /// Returns true if the package is about to be locked with a library of its own version.
  private boolean needsMatchingLibrary(PlannedWheel planned) {
    return plan.request().kind().hermetic()
        && planned.entry().isEmpty()
        && planned
            .expectedRelease()
            .filter(release ->
                !MatchingLibraryCheck.listLibraries(release, defaults(planned).forRelease(release))
                    .isEmpty())
            .isPresent();
  }

  private Optional<Problem> findMissingLibrary(PlannedWheel planned, SourcePackage source) {
    if (!needsMatchingLibrary(planned)) {
      return Optional.empty();
    }
    PythonBuildTarget target = planned.target().key();
    BuildRequest request = plan.request().build().withTargets(List.of(target));
    return new MatchingLibraryCheck(planner.condaProvider(request), target.platform())
        .findProblem(source.release(), source.withDefaults(defaults(planned)).config());
  }

  /// Returns true if the package is known to embed a Python interpreter, and this sync's build
  /// rules reject wheels that do.
  private boolean embedsPython(PlannedWheel planned) {
    return plan.request().kind().hermetic()
        && plan.request().kind().rules().requiresLoadTest()
        && planned.isFromIndex()
        && planned.line().project().filter(EmbeddedPythonAdvisor::isKnown).isPresent()
        && !new BuildForecast(plan, store()).mayKeepAfterRelock(planned);
  }
}
