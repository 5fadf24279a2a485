package org.asaman.sync.build;

import java.util.List;
import java.util.Optional;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Predicts, without a download, which wheels of a plan the build cache will supply.
///
/// The real cache key of a build is known only after its sdist and build dependencies are fetched.
/// So each finished wheel leaves a marker under the inputs that a plan already knows. A marker
/// misses some changes, such as a new system compiler, and must only decide what is displayed.
record BuildForecast(SyncPlan plan, DiskCacheStore store) {
  boolean isCached(PlannedWheel planned) {
    return !isUpgraded(planned)
        && store.findDigest(markerKey(planned)).filter(store::has).isPresent();
  }

  /// Returns true if a wheel is missing, and neither the cache nor a new lock will supply it.
  boolean needsBuild(PlannedWheel planned) {
    return planned.action() == PlannedWheel.Action.BUILD
        && !mayKeepAfterRelock(planned)
        && !isCached(planned);
  }

  /// Returns true if this sync may lock other build dependencies or compilers for the package.
  boolean mayChangeBuildTools(PlannedWheel planned) {
    return plan.project().needsNewLock()
        && (isUpgraded(planned)
            || planned.target().status().stream()
                .anyMatch(status ->
                    status.has(BuildLockStalenessReport.Reason.TOOLCHAIN)
                        || status.has(BuildLockStalenessReport.Reason.LOCK_OPTIONS)
                        || planned.entry().filter(status::isUpToDate).isEmpty()));
  }

  /// Returns true if the package has a wheel that may be reused once a missing or unreadable build
  /// lock is recreated.
  boolean mayKeepAfterRelock(PlannedWheel planned) {
    SyncProject project = plan.project();
    return project.committedLock().isEmpty()
        && DependencyToVerify.of(planned.line()).stream()
            .flatMap(dependency -> project.wheelsOf(dependency.release()).stream())
            .anyMatch(wheel ->
                project.listed().has(wheel) && planned.target().python().canInstall(wheel.name()));
  }

  /// Writes the marker of a finished wheel for each target that can install it.
  void markCached(WheelName name, Digest digest) {
    plan.wheels(PlannedWheel.Action.BUILD).stream()
        .filter(planned ->
            planned.line().allows(name.release()) && planned.target().python().canInstall(name))
        .forEach(planned -> store.putValue(markerKey(planned), digest));
  }

  /// Writes markers for this run's wheels. Call it with the final plan, whose build dependencies
  /// may not have been locked yet when the wheels finished.
  void markNewWheelsCached() {
    for (PlannedWheel planned : plan.wheels()) {
      planned
          .wheel()
          .filter(WheelFile::isNewlyBuilt)
          .ifPresent(wheel -> store.putValue(markerKey(planned), wheel.digest()));
    }
  }

  private boolean isUpgraded(PlannedWheel planned) {
    LockUpdateOptions upgrade = plan.request().upgrade();
    if (!upgrade.isUpgrade() || !plan.project().needsNewLock()) {
      return false;
    }
    if (upgrade.upgradeAll() || planned.entry().isEmpty()) {
      return true;
    }
    // Any build may use a conda package, such as Python or a library.
    return planned.entry().get().isOrNeedsAnyOf(upgrade.upgrades())
        || upgrade.upgrades().stream().anyMatch(planned.target().lock()::hasCondaPackage);
  }

  private Digest markerKey(PlannedWheel planned) {
    SyncRequest request = plan.request();
    BuildSettings settings = request.build().settings();
    RequirementLine line = planned.line();
    List<?> inputs =
        List.of(
            line.target(),
            line.hashes(),
            line.configSettings(),
            planned.target().key(),
            request.kind().hermetic(),
            request.kind().rules(),
            request.repair(),
            settings.buildDeps(),
            settings.epoch(),
            planned.entry().isPresent() && !mayChangeBuildTools(planned)
                ? planned.target().lock().canonicalPinsText(planned.lockedRelease())
                    + planned.target().lock().toolFilesDigest(planned.lockedRelease())
                : List.of(
                    settings.cutoff(), settings.toolchain().spec(), packageSettings(planned)));
    return Digest.ofUtf8("finished wheel 1\n" + inputs);
  }

  /// Returns the package's settings and patch hashes, in the form that the build lock will have.
  private static List<?> packageSettings(PlannedWheel planned) {
    InterpreterFilteredRequirements input = planned.target().input();
    Optional<ProjectName> name = planned.line().project();
    return List.of(
        name.map(project -> input.installer().forPackage(project).lockLines()),
        input.config().packageEntries().stream()
            .filter(entry -> name.equals(Optional.of(entry.name())))
            .map(entry -> List.of(entry.versions(), entry.settings().lockLines()))
            .toList());
  }
}
