package org.asaman.host.index.settings;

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

/// Assigns each package to the index that the application's lock file (such as `uv.lock`) lists for
/// it.
///
/// Only indexes that are configured in the project can be assigned. A package is skipped if the
/// project's settings already choose its index.
public final class PackageToIndexPinner {
  private PackageToIndexPinner() {}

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
      // The application's lock file may name an index that is missing from the user's settings.
      // Assume that the user's main index mirrors the missing one, and pin the package to the main
      // index.
      return isInLock
          || lockedIndexes.stream()
              .anyMatch(
                  index -> configuredIndexes.stream().noneMatch(other -> refersTo(index, other)));
    }
    // Pin the package to the main index only if other indexes are searched too. The list of pinned
    // packages is part of cache keys. With needless pins, adding or removing a dependency would
    // cause cache misses.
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
