package org.asaman.engine.request;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// What the user says about a new lock; the rest is as in the lock that is there.
///
/// @param seeds break cycles of a chain from source
/// @param binaries are taken as wheels in a chain from source
/// @param upgrades what is locked again, with all that needs it
public record LockChoice(
    Optional<BuildDeps> from,
    Set<ProjectName> seeds,
    Set<ProjectName> binaries,
    boolean upgradeAll,
    Set<ProjectName> upgrades) {

  /// What `asaman lock` does without options.
  public static final LockChoice USUAL =
      new LockChoice(Optional.empty(), Set.of(), Set.of(), false, Set.of());

  public boolean isUpgrade() {
    return upgradeAll || !upgrades.isEmpty();
  }

  /// The toolchain of the old lock, unless an upgrade names one of its packages. A name that is
  /// also a project of the lock, such as tzdata, means that project.
  public Optional<PinnedToolchain> keptToolchain(Optional<BuildLock> there) {
    return there
        .filter(_ -> !upgradeAll)
        .flatMap(lock -> {
          Set<ProjectName> libraries = new HashSet<>(upgrades);
          Stream.concat(lock.packages().keySet().stream(), lock.requirements().keySet().stream())
              .map(Release::name)
              .forEach(libraries::remove);
          return lock.toolchain()
              .filter(old -> old.packages().stream().noneMatch(one -> one.isAmong(libraries)));
        });
  }

  /// A warning for each name that may be misspelt.
  public List<String> unknownUpgrades(LockTargets lock, Path file) {
    return upgrades.stream()
        .filter(name -> lock.all().stream().noneMatch(one -> one.has(name)))
        .map(name -> "--upgrade " + name + ": " + file + " has nothing of this name")
        .toList();
  }
}
