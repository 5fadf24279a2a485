package org.asaman.sync.update;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.plan.VerificationPythonFinder;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.update.HiddenRequirementFinder;
import org.asaman.proof.check.update.PackageUpdate;
import org.asaman.proof.check.update.PackageUpdate.WheelOrigin;
import org.asaman.proof.result.UpdateCheckResult;
import org.asaman.proof.service.UpdateCheckRunner;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;

/// Checks the updates among the wheels of a plan, for `asaman sync` and `asaman verify wheels`.
public record ProjectUpdateCheck(
    WheelBuildService engine,
    BuildPlanner planner,
    SyncPlan plan,
    VerificationConfig settings,
    boolean mayBuild) {
  /// Returns one result for each updated release. The keys have no local version label.
  public Map<Release, UpdateCheckResult> run(UpdateBaseline baseline) throws InterruptedException {
    List<PlannedWheel> wheels = baseline.findUpdates(plan);
    if (wheels.isEmpty()) {
      return Map.of();
    }
    SyncProject project = plan.project();
    PackageIndexClient index = project.indexesOfBuilds(planner).sdistIndex();
    HiddenRequirementFinder hiddenRequirements =
        AddedPackages.createFinder(this, baseline.names(), baseline.isKnown());
    Set<Digest> seenWheels = new HashSet<>();
    List<PackageUpdate> updates =
        wheels.stream()
            .filter(planned -> seenWheels.add(planned.chosenWheel().digest()))
            .map(planned ->
                new PackageUpdate(
                    planned.chosenWheel().name(),
                    planned.chosenWheel().file(),
                    planned.entry().isPresent() ? WheelOrigin.BUILT : WheelOrigin.PUBLISHED,
                    findSource(planned, index),
                    baseline.findReplaced(planned.lockedRelease()),
                    new PlannedUpdateBuild(this, planned, index),
                    hiddenRequirements))
            .toList();
    // Most updates need no build, so look for a Python only when one does.
    List<WheelBuildService.RebuildSession> openSessions = new CopyOnWriteArrayList<>();
    try {
      return new UpdateCheckRunner(
              engine,
              index,
              Lazy.ofInterruptible(
                  () -> mayBuild ? openSession(openSessions).rebuilders() : List.of()),
              project.targets().getFirst().input().config(),
              settings,
              planner.listener())
          .run(updates);
    } finally {
      openSessions.forEach(WheelBuildService.RebuildSession::close);
    }
  }

  private WheelBuildService.RebuildSession openSession(
      List<WheelBuildService.RebuildSession> openSessions) throws InterruptedException {
    openSessions.add(
        engine.openRebuildSession(
            plan.request().build().withPythons(List.of()),
            plan.project().targets().getFirst().input(),
            VerificationPythonFinder.Scope.TARGET,
            _ -> {}));
    return openSessions.getLast();
  }

  /// Returns the index's entry for the sdist, because the lock's entry has no attestation. Returns
  /// the published wheel instead if the release has no sdist, or the lock allows none.
  private static DistributionFile findSource(PlannedWheel planned, PackageIndexClient index) {
    DistributionFile locked = UpdateBaseline.lockedFile(planned);
    List<DistributionFile> files = index.listFiles(planned.lockedRelease());
    return files.stream()
        .filter(file -> locked.isWheel() && !file.isWheel() && file.isPermittedBy(planned.line()))
        .findFirst()
        .or(() ->
            files.stream()
                .filter(file ->
                    file.filename().equals(locked.filename()) && file.hasAnyHash(locked.hashes()))
                .findFirst())
        .orElse(locked);
  }
}
