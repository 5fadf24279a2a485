package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.build.steps.check.WheelCheck;
import org.asaman.build.steps.loadtest.KeptWheel;
import org.asaman.build.steps.loadtest.PackagingTools;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.build.PlannedWheelChecker;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Tests that a reused wheel can still be imported with a different version of one of its build
/// dependencies, such as numpy. That happens if the application has updated the dependency, or if
/// targets that share the wheel lock different versions of it. In all other cases, no process is
/// started.
final class KeptWheelCheck implements WheelCheck<PlannedWheel> {
  private final PlannedWheelChecker checker;
  private final SyncPlan plan;
  private final Map<PythonBuildTarget, List<Release>> releasesByTarget = new HashMap<>();
  private final Map<PythonBuildTarget, List<Release>> updatesByTarget = new HashMap<>();

  KeptWheelCheck(PlannedWheelChecker checker) {
    this.checker = checker;
    this.plan = checker.plan();
  }

  @Override
  public Optional<Problem> check(PlannedWheel planned) throws InterruptedException {
    if (plan.project().needsNewLock()
        || planned.entry().isEmpty()
        || checker.results().hasFailed(planned.line())) {
      return Optional.empty();
    }
    Set<ProjectName> updatedTools = findUpdatedTools(planned);
    if (updatedTools.isEmpty()) {
      return Optional.empty();
    }
    SyncTarget target = planned.target();
    WheelFile wheel = planned.chosenWheel();
    PlannedWheel original = plan.original(planned);
    Map<ProjectName, Path> workingWheels = new HashMap<>(findPreviousWheels(target));
    if (wheel.isNewlyBuilt()) {
      workingWheels.putAll(findInstallableWheels(original.target(), target));
    }
    return checker
        .loadChecker(target)
        .testKept(
            new KeptWheel(
                wheel.file(),
                original.entry().orElseThrow(),
                target.configOf(wheel.release()).file(),
                updatedTools,
                workingWheels));
  }

  /// Returns the wheel's build dependencies that the application now uses in a different version.
  private Set<ProjectName> findUpdatedTools(PlannedWheel planned) {
    WheelFile wheel = planned.chosenWheel();
    // A new wheel was already import-tested when it was built. It needs another test only on other
    // targets that share it.
    if (wheel.isNewlyBuilt() && planned.action() != PlannedWheel.Action.SHARE) {
      return Set.of();
    }
    List<Release> candidates =
        wheel.isNewlyBuilt() ? findReleases(planned.target()) : findUpdates(planned.target());
    if (candidates.isEmpty()) {
      return Set.of();
    }
    PlannedWheel original = plan.original(planned);
    return original.entry().orElseThrow().buildRequirements().stream()
        .filter(tool -> !wheel.name().isForAnyPlatform() || !PackagingTools.contains(tool.name()))
        .flatMap(tool ->
            candidates.stream()
                .filter(release -> release.name().equals(tool.name()) && !release.equals(tool)))
        .filter(release ->
            !wheel.isNewlyBuilt() || !original.target().lock().releases().contains(release))
        .map(Release::name)
        .collect(Collectors.toSet());
  }

  private List<Release> findReleases(SyncTarget target) {
    return releasesByTarget.computeIfAbsent(
        target.key(), _ -> List.copyOf(plan.finished(target).keySet()));
  }

  private List<Release> findUpdates(SyncTarget target) {
    return updatesByTarget.computeIfAbsent(
        target.key(),
        _ ->
            findReleases(target).stream()
                .filter(release -> isNew(release, plan.project(), target))
                .toList());
  }

  /// Returns the wheels that were made for the target `builder`, and that `target` can also
  /// install.
  private Map<ProjectName, Path> findInstallableWheels(SyncTarget builder, SyncTarget target) {
    return plan.finished(builder).entrySet().stream()
        .filter(wheel -> target.python().canInstall(WheelName.of(wheel.getValue())))
        .collect(
            Collectors.toMap(
                wheel -> wheel.getKey().name(), Map.Entry::getValue, (first, _) -> first));
  }

  /// Returns true if the target did not use this release at the last successful sync. This checks
  /// the verified file as well as the build lock, because a failed sync may already have updated
  /// the build lock.
  private static boolean isNew(Release release, SyncProject project, SyncTarget target) {
    return !project.listed().has(release)
        || (project.newLock().isPresent()
            && project
                .findCommittedLock(target)
                .filter(lock -> lock.releases().contains(release))
                .isEmpty());
  }

  private Map<ProjectName, Path> findPreviousWheels(SyncTarget target) {
    SyncProject project = plan.project();
    List<Release> updates = findUpdates(target);
    return project.allWheels().stream()
        .filter(wheel ->
            project.listed().has(wheel)
                && target.python().canInstall(wheel.name())
                && updates.stream().noneMatch(wheel.release()::isBuildOf))
        .collect(
            Collectors.toMap(
                wheel -> wheel.release().name(), WheelFile::file, (first, _) -> first));
  }
}
