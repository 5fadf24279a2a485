package org.asaman.engine.service.request;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BundledLibraryFinder;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.hermetic.CondaPackageUpgradeFilter;
import org.asaman.formats.requirements.ProjectName;

/// The options for creating or updating a build lock. Omitted options keep their values from the
/// existing build lock.
///
/// @param seeds the values of `--seed`: build tools whose published wheels may be used to break a
///   dependency cycle
/// @param allowBinary build tools that are exempt from `--build-deps=source`
/// @param upgrades the packages to upgrade. Packages that depend on them are locked again too
/// @param bundledLibraries tells which wheels bundle a native library. Upgrading the library
///   rebuilds those wheels
public record LockUpdateOptions(
    Optional<BuildDepsMode> buildDeps,
    Set<ProjectName> seeds,
    Set<ProjectName> allowBinary,
    boolean upgradeAll,
    Set<ProjectName> upgrades,
    BundledLibraryFinder bundledLibraries) {

  /// The options of a plain `asaman lock`, which upgrades nothing.
  public static final LockUpdateOptions DEFAULT = upgrading(Set.of());

  /// Returns options that upgrade these projects and keep the rest of the lock.
  public static LockUpdateOptions upgrading(Set<ProjectName> projects) {
    return new LockUpdateOptions(
        /* buildDeps= */ Optional.empty(),
        /* seeds= */ Set.of(),
        /* allowBinary= */ Set.of(),
        /* upgradeAll= */ false,
        projects,
        BundledLibraryFinder.UNKNOWN);
  }

  public LockUpdateOptions withWheels(List<Path> wheels) {
    return new LockUpdateOptions(
        buildDeps, seeds, allowBinary, upgradeAll, upgrades, new BundledLibraryFinder(wheels));
  }

  public boolean isUpgrade() {
    return upgradeAll || !upgrades.isEmpty();
  }

  /// Returns `REFRESH` for an upgrade, because cached resolutions could miss the newest releases.
  public CachePolicy cachePolicy() {
    return isUpgrade() ? CachePolicy.REFRESH : CachePolicy.USE;
  }

  /// Returns the toolchain from the existing build lock. Returns empty if the user is upgrading
  /// everything (`--upgrade`), or a program that every build gets (such as `--upgrade python`).
  public Optional<PinnedToolchain> findReusableToolchain(Optional<BuildLock> existingLock) {
    return existingLock
        .filter(_ -> !upgradeAll)
        .flatMap(lock ->
            lock.toolchain()
                .filter(toolchain ->
                    upgrades.stream()
                        .noneMatch(name ->
                            toolchain.spec().isBaseProgram(name) && !lock.hasProject(name))));
  }

  /// Returns a warning for each `--upgrade NAME` option that has no effect. There are two causes:
  /// - The build lock has no package with that name.
  /// - The package is a native library that is not copied into any wheel.
  public List<String> unusedUpgradeWarnings(MultiTargetBuildLock lock, Path file) {
    List<String> warnings = new ArrayList<>();
    for (ProjectName name : upgrades) {
      if (lock.locks().stream().noneMatch(target -> canUpgrade(name, target))) {
        warnings.add(
            "--upgrade "
                + name
                + ": "
                + (lock.locks().stream().anyMatch(target -> target.hasCondaPackage(name))
                    ? "no wheel bundles it, so its pins stay; --upgrade without a name renews the build environments too"
                    : file + " has nothing of this name"));
      }
    }
    return warnings;
  }

  private boolean canUpgrade(ProjectName name, BuildLock lock) {
    return lock.hasProject(name)
        || lock.hermeticToolchain()
            .map(sharedToolchain ->
                sharedToolchain.spec().isBaseProgram(name)
                    || lock.packages().values().stream()
                        .anyMatch(
                            new CondaPackageUpgradeFilter(
                                    Set.of(name), bundledLibraries, sharedToolchain)
                                ::mayChange))
            .orElseGet(() -> lock.hasCondaPackage(name));
  }
}
