package org.asaman.engine.buildenv.resolver;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.asaman.formats.resource.Resource;

/// When each minor version of Python was first released: nothing older was made for it.
public final class PythonReleaseDates {
  /// The end of the day of each first release, the oldest first.
  private static final SequencedMap<String, Instant> FIRST = read();

  private PythonReleaseDates() {}

  private static SequencedMap<String, Instant> read() {
    SequencedMap<String, Instant> first = new LinkedHashMap<>();
    for (String line : Resource.lines("engine/environment/python-releases.txt").toList()) {
      String[] words = line.split(" ");
      first.put(
          words[0], LocalDate.parse(words[1]).plusDays(1).atStartOfDay().toInstant(ZoneOffset.UTC));
    }
    return first;
  }

  /// The end of the day of the first release; empty for a version that is not in the table.
  public static Optional<Instant> first(String minorVersion) {
    return Optional.ofNullable(FIRST.get(minorVersion));
  }

  /// The newest minor version at a moment; the oldest in the table for any time before that.
  public static String newestAt(Instant moment) {
    return FIRST.reversed().entrySet().stream()
        .filter(minor -> minor.getValue().isBefore(moment))
        .findFirst()
        .orElse(FIRST.firstEntry())
        .getKey();
  }
}
