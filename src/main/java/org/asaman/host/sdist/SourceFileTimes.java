package org.asaman.host.sdist;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The order in which the files of an sdist were last modified. Tools such as `make` and Cython
/// compare modification times to decide what to regenerate.
///
/// Build locks with `build-rules = 4` depend on this computation, so it must not change. Do not
/// rename the field: it is a JSON key in the cache.
///
/// @param ages maps each path to the file's age in microseconds, counted back from [#newestSecond].
///   A file without an entry, such as a patched one, has age 0 and is therefore the newest
public record SourceFileTimes(SortedMap<String, Long> ages) {
  private static final long MICROSECONDS = 1_000_000;

  /// The maximum gap between two consecutive modification times. Larger gaps are reduced to this,
  /// so that all times stay plausible even if an sdist has files dated 1970 or in the future.
  private static final long MAX_PAUSE_SECONDS = 60;

  /// The earliest time that a ZIP archive can store. Some backends fail on an older file.
  private static final long FIRST_ZIP_SECOND =
      Instant.parse("1980-01-01T00:00:00Z").getEpochSecond();

  /// Converts an archive's modification times to ages. Fractions of a second are preserved, because
  /// some tools compare them and others ignore them.
  public static SourceFileTimes of(Map<String, Instant> timesByPath) {
    TreeSet<Long> seconds =
        timesByPath.values().stream()
            .map(Instant::getEpochSecond)
            .collect(Collectors.toCollection(TreeSet::new));
    Map<Long, Long> agesBySecond = new HashMap<>();
    long age = 0;
    for (long second : seconds.descendingSet()) {
      Long nextSecond = seconds.higher(second);
      age +=
          nextSecond == null ? MAX_PAUSE_SECONDS : Math.min(nextSecond - second, MAX_PAUSE_SECONDS);
      agesBySecond.put(second, age);
    }
    SortedMap<String, Long> ages = new TreeMap<>();
    timesByPath.forEach((path, time) ->
        ages.put(
            path,
            agesBySecond.getOrDefault(time.getEpochSecond(), 0L) * MICROSECONDS
                - time.getNano() / 1000));
    return new SourceFileTimes(ages);
  }

  /// Returns a copy in which the files that differ between the two trees are the newest.
  public SourceFileTimes afterChange(SourceTree before, SourceTree after) {
    SortedMap<String, Long> newAges = new TreeMap<>(ages);
    newAges.keySet().removeAll(after.changesFrom(before));
    return new SourceFileTimes(newAges);
  }

  /// Returns the time from which the ages count back, in seconds since 1970. It is the build's
  /// `SOURCE_DATE_EPOCH`, unless the oldest file would then be too old for a ZIP archive.
  public long newestSecond(long epoch) {
    long oldestAge = ages.values().stream().mapToLong(Long::longValue).max().orElse(0);
    return Math.max(epoch, FIRST_ZIP_SECOND + Math.ceilDiv(oldestAge, MICROSECONDS));
  }
}
