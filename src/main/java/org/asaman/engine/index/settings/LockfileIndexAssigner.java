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

/// Makes asaman download each package from the index recorded in the application's lock file, such
/// as `uv.lock`.
///
/// That index must also be configured in the project. If the project's settings choose an index for
/// a package, they override the lock file.
public final class LockfileIndexAssigner {
  private LockfileIndexAssigner() {}

  public static List<ConfiguredPackageIndex> apply(
      List<ConfiguredPackageIndex> configuredIndexes, List<RequirementLine> lines) {
    Map<String, Set<LockedPackageIndex>> indexesByPackage = new HashMap<>();
    for (RequirementLine line : lines) {
      if (line.target() instanceof RequirementTarget.Named(Requirement requirement)
          && configuredIndexes.stream()
              .noneMatch(configuredIndex ->
                  configuredIndex.pins(requirement.name())
                      || configuredIndex.excludes(requirement.name()))) {
        line.index()
            .ifPresent(index ->
                indexesByPackage
                    .computeIfAbsent(requirement.name().value(), _ -> new HashSet<>())
                    .add(index));
      }
    }
    return configuredIndexes.stream()
        .map(configuredIndex ->
            configuredIndex.withPinnedPackages(
                indexesByPackage.entrySet().stream()
                    .filter(
                        entry -> shouldPin(entry.getValue(), configuredIndex, configuredIndexes))
                    .map(Map.Entry::getKey)
                    .toList()))
        .toList();
  }

  /// Returns true if a package should be pinned to `candidateIndex`.
  ///
  /// @param lockedIndexes the indexes that the application's lock file lists for the package. There
  ///   can be several, such as torch's CPU and GPU indexes
  private static boolean shouldPin(
      Set<LockedPackageIndex> lockedIndexes,
      ConfiguredPackageIndex candidateIndex,
      List<ConfiguredPackageIndex> configuredIndexes) {
    boolean isInLock = lockedIndexes.stream().anyMatch(index -> refersTo(index, candidateIndex));
    if (candidateIndex.role() != ConfiguredPackageIndex.Role.MAIN) {
      return isInLock;
    }
    if (lockedIndexes.size() > 1) {
      // The lock file may name an index that the user has not configured. Use the main index in its
      // place, assuming that the main index is a mirror.
      return isInLock
          || lockedIndexes.stream()
              .anyMatch(
                  index -> configuredIndexes.stream().noneMatch(other -> refersTo(index, other)));
    }
    // If only the main index is searched, there is no need to pin packages to it. Pins are part of
    // cache keys, so needless pins would cause cache misses whenever a dependency is added or
    // removed.
    return isInLock
        && configuredIndexes.stream()
                .filter(other -> other.role() != ConfiguredPackageIndex.Role.EXPLICIT)
                .count()
            > 1;
  }

  private static boolean refersTo(
      LockedPackageIndex lockedIndex, ConfiguredPackageIndex configuredIndex) {
    return configuredIndex
        .index()
        .filter(index ->
            lockedIndex.name().equals(Optional.of(configuredIndex.name()))
                || index.toString().equals(lockedIndex.toString())
                || index.toString().equals(lockedIndex + "/"))
        .isPresent();
  }
}
