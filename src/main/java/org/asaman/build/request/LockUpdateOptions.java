package org.asaman.build.request;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BundledLibraryFinder;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.toolchain.hermetic.CondaPackageUpgradeFilter;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.pins.PinnedToolchain;

/// The options for creating or updating the build lock. Omitted options keep their values from the
/// existing file.
///
/// @param seeds build tools whose published wheels may be used to break a dependency cycle
///   (`--seed`)
/// @param allowBinary build tools that may use published wheels despite `--build-deps=source`
/// @param upgrades the packages to upgrade. The entries of their dependents are also recreated
/// @param bundledLibraries finds the native libraries bundled in each wheel. A wheel is rebuilt
///   when one of its libraries is upgraded
public record LockUpdateOptions(
    Optional<BuildDepsInstallMode> buildDeps,
    Set<ProjectName> seeds,
    Set<ProjectName> allowBinary,
    boolean upgradeAll,
    Set<ProjectName> upgrades,
    BundledLibraryFinder bundledLibraries) {

  /// The options of a plain `asaman lock`, which upgrades nothing.
  public static final LockUpdateOptions DEFAULT = upgrading(Set.of());

  /// Returns options that upgrade the given projects, and keep the other pins in the build lock
  /// file.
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

  /// Returns the toolchain from the existing build lock file, or empty if the user is upgrading the
  /// toolchain. A plain `--upgrade` upgrades it. So does naming a program that all builds share, as
  /// in `--upgrade python`.
  public Optional<PinnedToolchain> findReusableToolchain(Optional<BuildLock> existingLock) {
    if (upgradeAll || existingLock.isEmpty()) {
      return Optional.empty();
    }
    BuildLock lock = existingLock.get();
    return lock.toolchain()
        .filter(toolchain ->
            upgrades.stream().filter(toolchain.spec()::isBaseProgram).allMatch(lock::hasProject));
  }

  /// Returns a warning for each `--upgrade NAME` option that has no effect. The causes are:
  /// - The build lock has no package with that name.
  /// - The package is a native library that is not copied into any wheel.
  /// - The package is a Rust crate, which only a sync upgrades.
  public List<Message> unusedUpgradeWarnings(MultiTargetBuildLock lock, Path file) {
    List<Message> warnings = new ArrayList<>();
    for (ProjectName name : upgrades) {
      if (isCrate(name, lock)) {
        String purpose = "in a project that uses `asaman sync`, run";
        warnings.add(
            Message.of("`asaman lock` does not upgrade the Rust crate " + name)
                .withCause("that needs a patch of the package's Cargo.lock")
                .withHints(Hint.command(purpose, "asaman", "sync", "--upgrade", name)));
      } else if (lock.allLocks().stream().noneMatch(target -> canUpgrade(name, target))
          && lock.projects().stream().noneMatch(pins -> pins.lock().hasProject(name))) {
        warnings.add(
            Message.of("`--upgrade " + name + "` has no effect")
                .withCause(
                    lock.locks().stream().anyMatch(target -> target.hasCondaPackage(name))
                        ? Message.of(
                            "it is only part of the build environment, and no wheel bundles it",
                            Hint.of("to upgrade everything, pass `--upgrade` without a name"))
                        : Message.of(
                            "the build lock " + file + " has no such package",
                            Hint.of("check the spelling of the name"))));
      }
    }
    return warnings;
  }

  /// Returns a copy without the names of Rust crates, for a caller that upgrades those itself.
  public LockUpdateOptions withoutCrates(MultiTargetBuildLock lock) {
    return new LockUpdateOptions(
        buildDeps,
        seeds,
        allowBinary,
        upgradeAll,
        upgrades.stream()
            .filter(name -> !isCrate(name, lock))
            .collect(Collectors.toCollection(TreeSet::new)),
        bundledLibraries);
  }

  private static boolean isCrate(ProjectName name, MultiTargetBuildLock lock) {
    return lock.allLocks().stream()
        .flatMap(target -> target.packages().values().stream())
        .anyMatch(entry -> entry.requested() && entry.crates().hasAnyOf(Set.of(name)));
  }

  private boolean canUpgrade(ProjectName name, BuildLock lock) {
    PinnedToolchain shared = lock.hermeticToolchain().orElse(null);
    if (shared == null) {
      return lock.hasProject(name) || lock.hasCondaPackage(name);
    }
    CondaPackageUpgradeFilter filter =
        new CondaPackageUpgradeFilter(Set.of(name), bundledLibraries, shared);
    return lock.hasProject(name)
        || shared.spec().isBaseProgram(name)
        || lock.packages().values().stream().anyMatch(filter::mayChange);
  }
}
