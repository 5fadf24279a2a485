package org.asaman.engine.index.settings;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.PackageIndexReference;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// Assigns each package to the index that the application's lock file (such as `uv.lock`) names for
/// it.
///
/// Only indexes from the project's settings can be chosen. If the settings already assign a package
/// to an index, the settings win.
public final class LockfileIndexAssigner {
  private LockfileIndexAssigner() {}

  public static List<ConfiguredPackageIndex> apply(
      List<ConfiguredPackageIndex> configuredIndexes, List<RequirementLine> lines) {
    Map<String, Set<PackageIndexReference>> indexesByPackage = new HashMap<>();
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

  /// Returns true if a package must be downloaded from the given index (`source`).
  ///
  /// @param lockedIndexes the package's indexes according to the application's lock file. For
  ///   example, torch may have one index for CPU builds and one for GPU builds
  private static boolean shouldPin(
      Set<PackageIndexReference> lockedIndexes,
      ConfiguredPackageIndex source,
      List<ConfiguredPackageIndex> configuredIndexes) {
    boolean isInLock = lockedIndexes.stream().anyMatch(index -> refersTo(index, source));
    if (source.role() != ConfiguredPackageIndex.Role.MAIN) {
      return isInLock;
    }
    if (lockedIndexes.size() > 1) {
      // If the lock file names an unknown index, assume that the user's main index mirrors that
      // unknown index.
      return isInLock
          || lockedIndexes.stream()
              .anyMatch(
                  index -> configuredIndexes.stream().noneMatch(other -> refersTo(index, other)));
    }
    // Pin a package to the main index only if other indexes would be searched too. Needless pins
    // would invalidate cached results whenever the application's lock file changes.
    return isInLock
        && configuredIndexes.stream()
                .filter(other -> other.role() != ConfiguredPackageIndex.Role.EXPLICIT)
                .count()
            > 1;
  }

  private static boolean refersTo(PackageIndexReference lockedIndex, ConfiguredPackageIndex source) {
    return source
        .index()
        .filter(index ->
            lockedIndex.name().equals(Optional.of(source.name()))
                || index.toString().equals(lockedIndex.toString())
                || index.toString().equals(lockedIndex + "/"))
        .isPresent();
  }
}
