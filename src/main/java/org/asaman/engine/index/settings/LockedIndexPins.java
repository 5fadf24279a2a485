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

/// Pins packages to the configured index that their lock names. A lock cannot add an index, or
/// override a pin in the settings.
public final class LockedIndexPins {
  private LockedIndexPins() {}

  public static List<ConfiguredIndex> apply(List<ConfiguredIndex> sources, List<RequirementLine> lines) {
    Map<String, Set<LockedIndex>> locked = new HashMap<>();
    for (RequirementLine line : lines) {
      if (line.target() instanceof RequirementTarget.Named(Requirement named)
          && sources.stream()
              .noneMatch(source -> source.pins(named.name()) || source.excludes(named.name()))) {
        line.index()
            .ifPresent(index ->
                locked.computeIfAbsent(named.name().value(), _ -> new HashSet<>()).add(index));
      }
    }
    return sources.stream()
        .map(source ->
            source.pinning(
                locked.entrySet().stream()
                    .filter(entry -> isPinned(entry.getValue(), source, sources))
                    .map(Map.Entry::getKey)
                    .toList()))
        .toList();
  }

  /// @param locked the indexes of one package. Conflicting extras may take it from several
  private static boolean isPinned(
      Set<LockedIndex> locked, ConfiguredIndex source, List<ConfiguredIndex> all) {
    boolean isNamed = locked.stream().anyMatch(index -> names(index, source));
    if (source.role() != ConfiguredIndex.Role.MAIN) {
      return isNamed;
    }
    if (locked.size() > 1) {
      // The main index may be a mirror of one that the lock names.
      return isNamed
          || locked.stream()
              .anyMatch(index -> all.stream().noneMatch(other -> names(index, other)));
    }
    // The only general index needs no pins, which would change cache keys with every lock.
    return isNamed
        && all.stream().filter(other -> other.role() != ConfiguredIndex.Role.EXPLICIT).count() > 1;
  }

  private static boolean names(LockedIndex locked, ConfiguredIndex source) {
    return source
        .index()
        .filter(index ->
            locked.name().equals(Optional.of(source.name()))
                || index.toString().equals(locked.toString())
                || index.toString().equals(locked + "/"))
        .isPresent();
  }
}
