package org.asaman.engine.environment;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.store.Resource;

/// When each minor version of Python was first released: nothing older was made for it.
public final class PythonReleases {
  private PythonReleases() {}

  /// The end of the day of the first release; empty for a version that is not in the table.
  public static Optional<Instant> first(String minorVersion) {
    return Resource.text(PythonReleases.class, "python-releases.txt")
        .lines()
        .filter(line -> line.startsWith(minorVersion + " "))
        .map(line -> LocalDate.parse(line.substring(minorVersion.length() + 1)))
        .map(day -> day.plusDays(1).atStartOfDay(ZoneOffset.UTC).toInstant())
        .findFirst();
  }

  /// The newest minor version at a moment; the oldest in the table for any time before that.
  public static String newestAt(Instant moment) {
    List<String> all =
        Resource.text(PythonReleases.class, "python-releases.txt")
            .lines()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" ")[0])
            .toList();
    return all.reversed().stream()
        .filter(minor -> first(minor).orElseThrow().isBefore(moment))
        .findFirst()
        .orElse(all.getFirst());
  }
}
