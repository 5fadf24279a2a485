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
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.formats.requirements.ProjectName;

/// The options for creating or updating a build lock. Unspecified options keep their values from
/// the existing lock.
///
/// @param seeds build tools that may be downloaded as wheels to break a dependency cycle
/// @param allowBinary build tools that may be downloaded as wheels despite `--build-deps=source`
/// @param upgrades the packages to upgrade. Their dependents are resolved again too
/// @param bundledLibraries finds the native libraries in existing wheels, so that a wheel is
///   rebuilt when one of its libraries is upgraded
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

  /// Returns the toolchain that the existing lock pins, unless the user is upgrading it. A bare
  /// `--upgrade` upgrades the toolchain. So does naming one of its programs, as in `--upgrade
  /// python`.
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

  /// Returns a warning for each `--upgrade NAME` that has no effect. Either the name is not in the
  /// lock, or it is a native library that no wheel bundles.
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
                            new CondaUpgradeScope(Set.of(name), bundledLibraries, sharedToolchain)
                                ::mayChange))
            .orElseGet(() -> lock.hasCondaPackage(name));
  }
}
