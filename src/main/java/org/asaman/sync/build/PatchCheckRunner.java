package org.asaman.sync.build;

import java.util.Optional;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.patch.PatchCheck;
import org.asaman.build.steps.patch.PatchCheckReporter;
import org.asaman.build.steps.patch.PatchCheckResult;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.formats.requirements.Release;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressEvent;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.verifiedfile.WheelSeal;

/// Finds the changes of a patch that did not end up in the built wheel. Tries the cheapest method
/// first: a cached result, then a comparison with the sdist, and finally a build.
public record PatchCheckRunner(WheelBuildService engine, BuildPlanner planner, SyncPlan plan) {
  /// Returns true if `verified-*.txt` already lists this wheel, built from the same build lock
  /// entry as now. Comparing the wheel's hash is not enough, because a new patch that has no effect
  /// leaves the hash unchanged.
  public boolean isListed(PlannedWheel planned) {
    Release release = planned.lockedRelease();
    WheelSeal seal = planned.target().seal(release, planned.chosenWheel().hash(), plan.request());
    return plan.project().listed().findSeal(release, seal).isPresent();
  }

  public Optional<PatchCheckResult> findCached(PlannedWheel planned) {
    Optional<String> sdist = planned.entry().orElseThrow().sdist().sha256();
    return sdist.flatMap(sha256 ->
        PatchCheck.findCached(
            planned.chosenWheel().digest(), sha256, planned.config(), engine.store()));
  }

  /// Checks that the wheel contains its patches. Returns the result, or the error that prevented
  /// the check.
  public ValueOrProblem<PatchCheckResult> run(PlannedWheel planned, boolean mayBuild)
      throws InterruptedException {
    return ValueOrProblem.capture(
        planned.subject(),
        _ -> {},
        () -> {
          Optional<PatchCheckResult> result = findCached(planned);
          if (result.isEmpty() && SdistPrefetcher.hasArchive(planned.line())) {
            result = compareWithSdist(planned);
          }
          if (result.isPresent()) {
            return result.get();
          }
          if (!mayBuild) {
            throw ComparisonBuildRunner.cannotBuildError();
          }
          return new ComparisonBuildRunner(engine, planner, plan)
              .run(planned, WheelBuilder::checkPatches);
        });
  }

  /// Returns the reporter for a wheel. It prints no warning about a wheel that the sync adds, as
  /// the same findings then stop the sync at the gate.
  public PatchCheckReporter reporter(PlannedWheel planned) {
    return new PatchCheckReporter(
        planned.lockedRelease(),
        planned.config(),
        planned.entry().orElseThrow().buildRequirements(),
        /* isSynced= */ true,
        event -> {
          if (!(event instanceof ProgressEvent.Warning && plan.addsWheel(planned))) {
            planner.listener().onEvent(event);
          }
        });
  }

  /// Checks the patches without a build. This needs neither the build's Python nor a sandbox, so it
  /// works on every machine.
  private Optional<PatchCheckResult> compareWithSdist(PlannedWheel planned)
      throws InterruptedException {
    SdistPrefetcher sources =
        new SdistPrefetcher(engine.store(), plan.project().indexesOfBuilds(planner).sdistIndex());
    SourcePackage source = sources.fetch(planned);
    if (source.kind() == SourcePackage.Kind.UNVERSIONED_ARCHIVE) {
      return Optional.empty();
    }
    WheelFile wheel = planned.chosenWheel();
    return new PatchCheck(
            sources.fetcher(planned),
            source,
            planned.entry().orElseThrow().crates().crates(),
            wheel.name(),
            wheel.file(),
            wheel.digest())
        .run(Optional.empty());
  }
}
