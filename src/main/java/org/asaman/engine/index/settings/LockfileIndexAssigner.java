package org.asaman.engine.index.settings;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// Makes each package come from the index that a lock file such as `uv.lock` records for it.
///
/// The project's settings take precedence. The lock file cannot add an index, or move a package
/// that the settings assign to another one.
public final class LockfileIndexAssigner {
  private LockfileIndexAssigner() {}

  public static List<ConfiguredPackageIndex> apply(
      List<ConfiguredPackageIndex> configuredIndexes, List<RequirementLine> lines) {
    Map<String, Set<LockedPackageIndex>> indexesByPackage = new HashMap<>();
    for (RequirementLine line : lines) {
      if (line.target() instanceof RequirementTarget.Named(Requirement requirement)
          && configuredIndexes.stream()
              .noneMatch(source ->
                  source.pins(requirement.name()) || source.excludes(requirement.name()))) {
        line.index()
            .ifPresent(index ->
                indexesByPackage
                    .computeIfAbsent(requirement.name().value(), _ -> new HashSet<>())
                    .add(index));
      }
    }
    return configuredIndexes.stream()
        .map(source ->
            source.withPinnedPackages(
                indexesByPackage.entrySet().stream()
                    .filter(entry -> shouldPin(entry.getValue(), source, configuredIndexes))
                    .map(Map.Entry::getKey)
                    .toList()))
        .toList();
  }

  /// Returns true if a package must be downloaded from the index `source`.
  ///
  /// @param lockedIndexes the indexes that the lock file records for the package. There can be
  ///   several, as for CPU and GPU builds of torch in conflicting extras
  private static boolean shouldPin(
      Set<LockedPackageIndex> lockedIndexes,
      ConfiguredPackageIndex source,
      List<ConfiguredPackageIndex> configuredIndexes) {
    boolean isInLock = lockedIndexes.stream().anyMatch(index -> refersTo(index, source));
    if (source.role() != ConfiguredPackageIndex.Role.MAIN) {
      return isInLock;
    }
    if (lockedIndexes.size() > 1) {
      // The lock file may name an index that is not in the settings. Assume that the main index is
      // a mirror of it.
      return isInLock
          || lockedIndexes.stream()
              .anyMatch(
                  index -> configuredIndexes.stream().noneMatch(other -> refersTo(index, other)));
    }
    // If the main index is the only one searched by default, packages come from it anyway.
    // Assigning them to it would only change cache keys whenever the lock file changes.
    return isInLock
        && configuredIndexes.stream()
                .filter(other -> other.role() != ConfiguredPackageIndex.Role.EXPLICIT)
                .count()
            > 1;
  }

  private static boolean refersTo(LockedPackageIndex lockedIndex, ConfiguredPackageIndex source) {
    return source
        .index()
        .filter(index ->
            lockedIndex.name().equals(Optional.of(source.name()))
                || index.toString().equals(lockedIndex.toString())
                || index.toString().equals(lockedIndex + "/"))
        .isPresent();
  }
}
