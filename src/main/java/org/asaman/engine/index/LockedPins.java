package org.asaman.engine.index;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.requirements.LockedIndex;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;

/// Pins packages to the configured index that their lock names. A lock cannot add an index, or
/// override a pin in the settings.
public final class LockedPins {
  private LockedPins() {}

  public static List<IndexSource> apply(List<IndexSource> sources, List<RequirementLine> lines) {
    Map<String, LockedIndex> locked = new HashMap<>();
    for (RequirementLine line : lines) {
      if (line.target() instanceof Target.Named(Requirement named)
          && sources.stream()
              .noneMatch(source -> source.pins(named.name()) || source.excludes(named.name()))) {
        line.index().ifPresent(index -> locked.put(named.name().value(), index));
      }
    }
    // The only general index needs no pins, which would change cache keys with every lock.
    boolean single =
        sources.stream().filter(source -> source.role() != IndexSource.Role.EXPLICIT).count() == 1;
    return sources.stream()
        .map(source ->
            single && source.role() == IndexSource.Role.MAIN
                ? source
                : source.pinning(
                    locked.entrySet().stream()
                        .filter(entry -> names(entry.getValue(), source))
                        .map(Map.Entry::getKey)
                        .toList()))
        .toList();
  }

  private static boolean names(LockedIndex locked, IndexSource source) {
    return source
        .index()
        .filter(index ->
            locked.name().equals(Optional.of(source.name()))
                || index.toString().equals(locked.toString())
                || index.toString().equals(locked + "/"))
        .isPresent();
  }
}
