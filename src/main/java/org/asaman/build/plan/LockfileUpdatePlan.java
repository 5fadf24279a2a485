package org.asaman.build.plan;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.build.toolchain.hermetic.CondaPackageUpgradeFilter;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.project.InterpreterFilteredRequirements;

/// Describes what `asaman lock` must resolve for one Python and platform, and what it can keep from
/// the old build lock file.
///
/// @param unlockedPlan the build plan for the packages whose build tools are not pinned yet
/// @param fromSource true if build tools are built from source
/// @param lockedPackages the user's dependencies whose build tools are already pinned
/// @param retainedEntries the entries to keep from the old file
/// @param upgradeScope selects the conda packages to upgrade. Present only when upgrading a lock
///   file for `--hermetic` builds
/// @param isTarget false if this Python only builds the packages whose `build-python` names it
public record LockfileUpdatePlan(
    BuildPlan unlockedPlan,
    PinnedBuildInputsFile file,
    boolean fromSource,
    ProjectConfig config,
    List<PackageBuildPlan> lockedPackages,
    SortedMap<Release, LockedPackage> retainedEntries,
    SortedMap<Release, LockedBuildRequirement> oldBuildRequirements,
    CachePolicy cachePolicy,
    Optional<CondaPackageUpgradeFilter> upgradeScope,
    boolean isTarget) {

  /// Returns a copy that leaves these requirements to another Python.
  LockfileUpdatePlan without(Set<RequirementLine> lines) {
    return new LockfileUpdatePlan(
        unlockedPlan.withPackages(
            unlockedPlan.packages().stream()
                .filter(plan -> plan.requirementLine().filter(lines::contains).isEmpty())
                .toList(),
            unlockedPlan.publishedWheels(),
            unlockedPlan.projects()),
        file,
        fromSource,
        config,
        lockedPackages,
        retainedEntries,
        oldBuildRequirements,
        cachePolicy,
        upgradeScope,
        isTarget);
  }

  /// Returns a plan for the packages that can be built while the build lock file is still being
  /// updated.
  ///
  /// A package is left out if its build inputs may still change. That is the case if one of its
  /// native libraries is being upgraded, or if one of its build tools is built from source.
  public BuildPlan planEarlyBuilds(Predicate<RequirementLine> requirementFilter) {
    Stream<PackageBuildPlan> readyPackages =
        lockedPackages.stream()
            .filter(plan -> {
              PinnedVersionsOrigin.Locked pins = plan.lockedPins().orElseThrow();
              return upgradeScope.filter(scope -> scope.mayChange(pins.entry())).isEmpty()
                  && pins.entry().buildRequirements().stream()
                      .noneMatch(tool -> pins.lock().requirement(tool).isSourceOnly());
            });
    return unlockedPlan.withPackages(
        Stream.concat(unlockedPlan.packages().stream(), readyPackages)
            .filter(
                plan -> !fromSource && plan.requirementLine().filter(requirementFilter).isPresent())
            .toList(),
        unlockedPlan.publishedWheels().stream()
            .filter(wheel -> requirementFilter.test(wheel.line()))
            .toList(),
        List.of());
  }

  static LockfileUpdatePlan ofProject(
      BuildPlan plan,
      Path folder,
      PackageManagerBuildConfig installer,
      ParsedProjectFileCache.LazyLock lockFile,
      LockUpdateOptions updateOptions) {
    throwUsageIf(
        updateOptions.buildDeps().equals(Optional.of(BuildDepsInstallMode.SOURCE)),
        "`--build-deps=source` works only with requirements files",
        Hint.of("to lock a project directory, remove the option"));
    Optional<BuildLock> oldLock =
        updateOptions.isUpgrade()
            ? Optional.empty()
            : lockFile
                .contentForUpdate()
                .get()
                .map(lock -> lock.bestMatch(plan.python().target()))
                .filter(lock -> !lock.packages().isEmpty());
    LocalProjectBuildPlan project = LocalProjectBuildPlan.forLocking(folder, installer, oldLock);
    return new LockfileUpdatePlan(
        plan.withPackages(List.of(), List.of(), List.of(project)),
        lockFile.file(),
        /* fromSource= */ false,
        ProjectConfig.NONE,
        /* lockedPackages= */ List.of(),
        /* retainedEntries= */ new TreeMap<>(),
        /* oldBuildRequirements= */ new TreeMap<>(),
        CachePolicy.REFRESH,
        /* upgradeScope= */ Optional.empty(),
        /* isTarget= */ true);
  }

  /// Plans the lock of a requirements file.
  ///
  /// @param buildPython present if this Python only builds some packages for another Python
  static LockfileUpdatePlan ofRequirements(
      BuildPlan plan,
      Optional<BuildPythonPackages> buildPython,
      ParsedProjectFileCache.LazyLock lockFile,
      LockUpdateOptions updateOptions,
      boolean fromSource) {
    InterpreterFilteredRequirements allLines = plan.inputs().getFirst();
    InterpreterFilteredRequirements input =
        buildPython.map(packages -> allLines.withLines(packages.lines())).orElse(allLines);
    Optional<MultiTargetBuildLock> oldContent =
        updateOptions.upgradeAll() ? Optional.empty() : lockFile.contentForUpdate().get();
    if (buildPython.isPresent()) {
      oldContent =
          oldContent
              .map(MultiTargetBuildLock::buildPythons)
              .filter(locks -> !locks.isEmpty())
              .map(MultiTargetBuildLock::new);
    }
    Optional<BuildLockStalenessReport> staleness =
        oldContent.map(lock ->
            BuildLockStalenessReport.of(
                lock, LockedInterpreter.of(plan.python()), input, plan.request()));
    Optional<BuildLock> oldLock = staleness.map(BuildLockStalenessReport::lock);
    Optional<BuildLockStalenessReport> stalenessIfReusable =
        staleness
            .filter(report ->
                !report.has(BuildLockStalenessReport.Reason.PYTHON)
                    && report.lock().isValidWithToolchain(plan.system().toolchain()))
            .map(report ->
                report.withCondaDates(report.lock(), input, plan.request(), plan::system));
    ProjectConfig config =
        oldLock
            .map(old -> old.addBinariesTo(input))
            .orElse(input.config())
            .withSeedsAndAllowBinary(updateOptions.seeds(), updateOptions.allowBinary());

    // Reuse the up-to-date entries of the old build lock file. Never reuse an entry that needs a
    // build tool from a folder or from Git, because that tool's version is unknown until it is
    // built.
    SortedMap<Release, LockedPackage> retainedEntries = new TreeMap<>();
    stalenessIfReusable.stream()
        .flatMap(report -> report.upToDateEntries().stream())
        .filter(entry -> !entry.isOrNeedsAnyOf(updateOptions.upgrades()))
        .filter(entry ->
            entry.buildRequirements().stream()
                .map(Release::name)
                .noneMatch(input.installer().nonIndexSources().keySet()::contains))
        .forEach(entry -> retainedEntries.put(entry.release(), entry.withRequested(false)));

    List<PackageBuildPlan> unlockedPackages = new ArrayList<>();
    List<PackageBuildPlan> lockedPackages = new ArrayList<>();
    List<WheelDownloadPlan> publishedWheels = new ArrayList<>();
    for (RequirementLine line : input.lines()) {
      Optional<LockedPackage> oldEntry =
          stalenessIfReusable
              .map(report -> report.entries().get(line))
              .map(entry -> retainedEntries.get(entry.release()));
      if (buildPython.isEmpty()
          && plan.request().packages().downloadsWheel(input, line, plan.python().target())) {
        boolean isUpgraded = updateOptions.upgrades().contains(line.project().orElseThrow());
        Optional<DistributionFile> oldWheel =
            stalenessIfReusable
                .filter(_ -> !isUpgraded)
                .map(report -> report.publishedWheels().get(line));
        publishedWheels.add(new WheelDownloadPlan(line, oldWheel, Optional.of(lockFile.file())));
      } else if (buildPython.isPresent()
          || BuildPythonPackages.pythonFor(plan, input, line).isEmpty()) {
        Optional<PinnedVersionsOrigin.Locked> pins =
            oldEntry.map(entry ->
                new PinnedVersionsOrigin.Locked(lockFile.file(), oldLock.orElseThrow(), entry));
        List<PackageBuildPlan> plans = pins.isPresent() ? lockedPackages : unlockedPackages;
        List<LockedInterpreter> targets =
            buildPython.map(packages -> packages.wheelTargets().get(line)).orElse(List.of());
        plans.add(
            PackageBuildPlan.of(line, config, pins, input.installer()).withWheelTargets(targets));
      }
    }
    return new LockfileUpdatePlan(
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
                new CondaPackageUpgradeFilter(
                    updateOptions.upgrades(), updateOptions.bundledLibraries(), toolchain)),
        /* isTarget= */ buildPython.isEmpty());
  }
}
