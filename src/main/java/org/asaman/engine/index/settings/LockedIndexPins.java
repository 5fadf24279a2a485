package org.asaman.engine.index.settings;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.LockedIndex;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// Pins each package to the configured index that the application's lock records for it. A lock
/// cannot add an index, or override a pin in the settings.
public final class LockedIndexPins {
  private LockedIndexPins() {}

  public static List<ConfiguredIndex> apply(
      List<ConfiguredIndex> configuredIndexes, List<RequirementLine> lines) {
    Map<String, Set<LockedIndex>> indexesByPackage = new HashMap<>();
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

  /// Returns true if a package should be pinned to the index `source`.
  ///
  /// @param lockedIndexes the indexes that the lock records for the package. There can be several
  ///   if extras conflict
  private static boolean shouldPin(
      Set<LockedIndex> lockedIndexes,
      ConfiguredIndex source,
      List<ConfiguredIndex> configuredIndexes) {
    boolean isInLock = lockedIndexes.stream().anyMatch(index -> refersTo(index, source));
    if (source.role() != ConfiguredIndex.Role.MAIN) {
      return isInLock;
    }
    if (lockedIndexes.size() > 1) {
      // The main index may be a mirror of a locked index that is not configured.
      return isInLock
          || lockedIndexes.stream()
              .anyMatch(
                  index -> configuredIndexes.stream().noneMatch(other -> refersTo(index, other)));
    }
    // Do not pin to the main index if all others are explicit. Such pins are redundant, and would
    // change cache keys whenever the lock changes.
    return isInLock
        && configuredIndexes.stream()
                .filter(other -> other.role() != ConfiguredIndex.Role.EXPLICIT)
                .count()
            > 1;
  }

  private static boolean refersTo(LockedIndex lockedIndex, ConfiguredIndex source) {
    return source
        .index()
        .filter(index ->
            lockedIndex.name().equals(Optional.of(source.name()))
                || index.toString().equals(lockedIndex.toString())
                || index.toString().equals(lockedIndex + "/"))
        .isPresent();
  }
}
