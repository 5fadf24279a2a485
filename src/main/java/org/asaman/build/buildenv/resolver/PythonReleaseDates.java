package org.asaman.build.buildenv.resolver;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.asaman.formats.resource.ClasspathResources;

/// The date on which each minor Python version, such as 3.12, was first released. It is used to
/// avoid build tools that predate the interpreter and may not support it.
public final class PythonReleaseDates {
  /// Maps each minor version to the end of its release day in UTC, oldest first.
  private static final SequencedMap<String, Instant> RELEASE_DATES = readTable();

  private PythonReleaseDates() {}

  private static SequencedMap<String, Instant> readTable() {
    SequencedMap<String, Instant> dates = new LinkedHashMap<>();
    for (String line :
        ClasspathResources.lines("engine/environment/python-releases.txt").toList()) {
      String[] fields = line.split(" ");
      dates.put(
          fields[0],
          LocalDate.parse(fields[1]).plusDays(1).atStartOfDay().toInstant(ZoneOffset.UTC));
    }
    return dates;
  }

  /// Returns the end of the day (UTC) on which a version such as `3.12` was first released, or
  /// empty if the version is unknown.
  public static Optional<Instant> releaseDate(String minorVersion) {
    return Optional.ofNullable(RELEASE_DATES.get(minorVersion));
  }

  /// Returns the newest minor version released before `time`, or the oldest known version if there
  /// is none.
  public static String newestVersionAt(Instant time) {
    return RELEASE_DATES.reversed().entrySet().stream()
        .filter(entry -> entry.getValue().isBefore(time))
        .findFirst()
        .orElse(RELEASE_DATES.firstEntry())
        .getKey();
  }
}
