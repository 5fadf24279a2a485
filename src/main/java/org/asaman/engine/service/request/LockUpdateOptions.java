package org.asaman.engine.service.request;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.toolchain.hermetic.CondaUpgradeScope;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BundledLibraries;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.requirements.ProjectName;

/// What the user says about a new lock; the rest is as in the lock that is there.
///
/// @param seeds break cycles of a chain from source
/// @param binaries are taken as wheels in a chain from source
/// @param upgrades what is locked again, with all that needs it
/// @param bundled the libraries in the present wheels, which show what an upgrade must rebuild
public record LockUpdateOptions(
    Optional<BuildDepsMode> from,
    Set<ProjectName> seeds,
    Set<ProjectName> binaries,
    boolean upgradeAll,
    Set<ProjectName> upgrades,
    BundledLibraries bundled) {

  /// What `asaman lock` does without options.
  public static final LockUpdateOptions USUAL = upgrading(Set.of());

  /// Returns the choice to upgrade these projects, and to keep the rest of the lock.
  public static LockUpdateOptions upgrading(Set<ProjectName> projects) {
    return new LockUpdateOptions(
        /* from= */ Optional.empty(),
        /* seeds= */ Set.of(),
        /* binaries= */ Set.of(),
        /* upgradeAll= */ false,
        projects,
        BundledLibraries.UNKNOWN);
  }

  public LockUpdateOptions withWheels(List<Path> wheels) {
    return new LockUpdateOptions(
        from, seeds, binaries, upgradeAll, upgrades, new BundledLibraries(wheels));
  }

  public boolean isUpgrade() {
    return upgradeAll || !upgrades.isEmpty();
  }

  /// An upgrade must see the newest releases, so it ignores cached resolutions.
  public CachePolicy cachePolicy() {
    return isUpgrade() ? CachePolicy.REFRESH : CachePolicy.USE;
  }

  /// The shared packages of an old hermetic lock, unless an upgrade names Python or another program
  /// that all builds get.
  public Optional<PinnedToolchain> keptToolchain(Optional<BuildLock> there) {
    return there
        .filter(_ -> !upgradeAll)
        .flatMap(lock ->
            lock.toolchain()
                .filter(old ->
                    upgrades.stream()
                        .noneMatch(
                            name -> old.spec().isSharedProgram(name) && !lock.hasProject(name))));
  }

  /// A warning for each name that changes nothing: it may be misspelt, or only the build tools use
  /// that library.
  public List<String> unusedUpgrades(MultiTargetLock lock, Path file) {
    List<String> warnings = new ArrayList<>();
    for (ProjectName name : upgrades) {
      if (lock.all().stream().noneMatch(target -> isUpgraded(name, target))) {
        warnings.add(
            "--upgrade "
                + name
                + ": "
                + (lock.all().stream().anyMatch(target -> target.hasCondaPackage(name))
                    ? "no wheel bundles it, so its pins stay; --upgrade without a name renews the build environments too"
                    : file + " has nothing of this name"));
      }
    }
    return warnings;
  }

  private boolean isUpgraded(ProjectName name, BuildLock lock) {
    return lock.hasProject(name)
        || lock.hermetic()
            .map(shared ->
                shared.spec().isSharedProgram(name)
                    || lock.packages().values().stream()
                        .anyMatch(new CondaUpgradeScope(Set.of(name), bundled, shared)::mayChange))
            .orElseGet(() -> lock.hasCondaPackage(name));
  }
}
