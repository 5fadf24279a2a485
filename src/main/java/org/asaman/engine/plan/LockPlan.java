package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedBuildRequirement;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.service.request.BuildDepsMode;
import org.asaman.engine.service.request.LockUpdateOptions;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// The packages that `asaman lock` must resolve for one target, and the entries that it keeps from
/// the old build lock.
///
/// @param unlockedPlan the packages that the old lock does not cover, or the local project with its
///   old lock
/// @param fromSource true if build tools are built from source
/// @param lockedPackages the remaining requirements, each with its entry in the old lock
/// @param retainedEntries all entries of the old lock that are still valid
/// @param oldBuildRequirements the build tools of the old lock, with their files
/// @param cachePolicy controls whether cached resolutions are reused
/// @param upgradeScope the conda pins that `--upgrade` changes in the retained entries; empty
///   unless the lock is hermetic
public record LockPlan(
    BuildPlan unlockedPlan,
    PinFile file,
    boolean fromSource,
    ProjectConfig config,
    List<PackagePlan> lockedPackages,
    SortedMap<Release, LockedPackage> retainedEntries,
    SortedMap<Release, LockedBuildRequirement> oldBuildRequirements,
    CachePolicy cachePolicy,
    Optional<CondaUpgradeScope> upgradeScope) {
  /// Returns a plan for the requirements that match the filter and can be built while locking is
  /// still in progress.
  ///
  /// A package must wait for the new lock if one of its libraries is upgraded, or if one of its
  /// build tools is built from source and may get new pins.
  public BuildPlan planEarlyBuilds(Predicate<RequirementLine> requirementFilter) {
    Stream<PackagePlan> readyPackages =
        lockedPackages.stream()
            .filter(plan -> {
              PinSource.Locked pins = plan.lockedPins().orElseThrow();
              return upgradeScope.filter(scope -> scope.mayChange(pins.entry())).isEmpty()
                  && pins.entry().buildRequirements().stream()
                      .noneMatch(tool -> pins.lock().requirement(tool).isSourceOnly());
            });
    return unlockedPlan.withPackages(
        Stream.concat(unlockedPlan.packages().stream(), readyPackages)
            .filter(plan ->
                !fromSource
                    && plan.sdistRequest() instanceof SdistRequest.FromRequirement source
                    && requirementFilter.test(source.line()))
            .toList(),
        unlockedPlan.publishedWheels().stream()
            .filter(wheel -> requirementFilter.test(wheel.line()))
            .toList(),
        List.of());
  }

  static LockPlan ofProject(
      BuildPlan plan,
      Path folder,
      InstallerConfig installer,
      InputFileCache.LazyLock lockFile,
      LockUpdateOptions updateOptions) {
    throwUsageIf(
        updateOptions.buildDeps().equals(Optional.of(BuildDepsMode.SOURCE)),
        "--build-deps=source is for requirements files",
        "leave it out for a project");
    Optional<BuildLock> oldLock =
        updateOptions.isUpgrade()
            ? Optional.empty()
            : lockFile
                .contentForUpdate()
                .get()
                .map(lock -> lock.bestMatch(plan.python().target()))
                .filter(lock -> !lock.packages().isEmpty());
    ProjectPlan project = ProjectPlan.forLocking(folder, installer, oldLock);
    return new LockPlan(
        plan.withPackages(List.of(), List.of(), List.of(project)),
        lockFile.file(),
        /* fromSource= */ false,
        ProjectConfig.NONE,
        /* lockedPackages= */ List.of(),
        /* retainedEntries= */ new TreeMap<>(),
        /* oldBuildRequirements= */ new TreeMap<>(),
        CachePolicy.REFRESH,
        /* upgradeScope= */ Optional.empty());
  }

  static LockPlan ofRequirements(
      BuildPlan plan,
      InputFileCache.LazyLock lockFile,
      LockUpdateOptions updateOptions,
      boolean fromSource) {
    RequirementsInput input = plan.inputs().getFirst();
    Optional<LockStatus> status =
        (updateOptions.upgradeAll()
                ? Optional.<MultiTargetBuildLock>empty()
                : lockFile.contentForUpdate().get())
            .map(lock ->
                LockStatus.of(lock, LockedInterpreter.of(plan.python()), input, plan.request()));
    Optional<BuildLock> oldLock = status.map(LockStatus::lock);
    Optional<LockStatus> reusableStatus =
        status.filter(lockStatus ->
            !lockStatus.has(LockStatus.Reason.PYTHON)
                && lockStatus.lock().isValidWithToolchain(plan.system().toolchain()));
    ProjectConfig config =
        oldLock
            .map(input::configWithBinariesOf)
            .orElse(input.config())
            .withSeedsAndAllowBinary(updateOptions.seeds(), updateOptions.allowBinary());

    // The version of a build tool from a folder or a Git commit is only known after building it, so
    // packages that use such a tool are always resolved again.
    SortedMap<Release, LockedPackage> retainedEntries = new TreeMap<>();
    reusableStatus.stream()
        .flatMap(lockStatus -> lockStatus.upToDateEntries().stream())
        .filter(entry -> !entry.isOrNeedsAnyOf(updateOptions.upgrades()))
        .filter(entry ->
            entry.buildRequirements().stream()
                .map(Release::name)
                .noneMatch(input.installer().nonIndexSources().keySet()::contains))
        .forEach(entry -> retainedEntries.put(entry.release(), entry.withRequested(false)));

    List<PackagePlan> unlockedPackages = new ArrayList<>();
    List<PackagePlan> lockedPackages = new ArrayList<>();
    List<PublishedWheelPlan> publishedWheels = new ArrayList<>();
    for (RequirementLine line : input.lines()) {
      Optional<LockedPackage> oldEntry =
          reusableStatus
              .map(lockStatus -> lockStatus.entries().get(line))
              .map(entry -> retainedEntries.get(entry.release()));
      if (input.usesPublishedWheel(line, plan.request().packages(), plan.python().target())) {
        boolean isUpgraded = updateOptions.upgrades().contains(line.project().orElseThrow());
        publishedWheels.add(
            new PublishedWheelPlan(
                line,
                isUpgraded
                    ? Optional.empty()
                    : reusableStatus.map(lockStatus -> lockStatus.publishedWheels().get(line)),
                Optional.of(lockFile.file())));
      } else {
        Optional<PinSource.Locked> pins =
            oldEntry.map(
                entry -> new PinSource.Locked(lockFile.file(), oldLock.orElseThrow(), entry));
        List<PackagePlan> plans = pins.isPresent() ? lockedPackages : unlockedPackages;
        plans.add(PackagePlan.of(line, config, pins, input.installer()));
      }
    }
    return new LockPlan(
        plan.withPackages(unlockedPackages, publishedWheels, List.of()),
        lockFile.file(),
        fromSource,
        config,
        lockedPackages,
        retainedEntries,
        oldLock
            .filter(lock -> !lock.rules().supportsMultiTargetLock() || lock.isFor(plan.python()))
            .map(BuildLock::requirements)
            .orElseGet(TreeMap::new),
        updateOptions.cachePolicy(),
        plan.system()
            .toolchain()
            .filter(toolchain -> toolchain.spec().isHermetic() && updateOptions.isUpgrade())
            .map(toolchain ->
                new CondaUpgradeScope(
                    updateOptions.upgrades(), updateOptions.bundledLibraries(), toolchain)));
  }
}
