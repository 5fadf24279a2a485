package org.asaman.engine.service.request;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BundledLibraries;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.formats.requirements.ProjectName;

/// The options for creating or updating a build lock. Anything that they do not specify is kept
/// from the existing lock.
///
/// @param seeds build tools whose published wheels break dependency cycles under
///   `--build-deps=source`
/// @param allowBinary build tools that come from published wheels despite `--build-deps=source`
/// @param upgrades the packages to resolve again, along with everything that depends on them
/// @param bundledLibraries the libraries in the existing wheels, which determine the wheels that an
///   upgrade must rebuild
public record LockUpdateOptions(
    Optional<BuildDepsMode> buildDeps,
    Set<ProjectName> seeds,
    Set<ProjectName> allowBinary,
    boolean upgradeAll,
    Set<ProjectName> upgrades,
    BundledLibraries bundledLibraries) {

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
        BundledLibraries.UNKNOWN);
  }

  public LockUpdateOptions withWheels(List<Path> wheels) {
    return new LockUpdateOptions(
        buildDeps, seeds, allowBinary, upgradeAll, upgrades, new BundledLibraries(wheels));
  }

  public boolean isUpgrade() {
    return upgradeAll || !upgrades.isEmpty();
  }

  /// An upgrade must see the newest releases, so it ignores cached resolutions.
  public CachePolicy cachePolicy() {
    return isUpgrade() ? CachePolicy.REFRESH : CachePolicy.USE;
  }

  /// Returns the pinned toolchain of the existing lock. Returns empty if the upgrade covers
  /// everything, Python, or another program that all builds share.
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

  /// Returns a warning for each `--upgrade` name that has no effect, either because it is not in
  /// the lock (perhaps a typo) or because only build tools use that library.
  public List<String> unusedUpgradeWarnings(MultiTargetLock lock, Path file) {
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
