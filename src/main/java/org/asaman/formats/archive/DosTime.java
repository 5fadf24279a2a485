package org.asaman.formats.archive;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/// Converts to and from the MS-DOS timestamps in ZIP headers, which have the date in the high 16
/// bits and the time in the low 16 bits. They cover 1980 to 2107 in steps of two seconds.
final class DosTime {
  private static final LocalDateTime MIN_TIME = LocalDateTime.of(1980, 1, 1, 0, 0);
  private static final LocalDateTime MAX_TIME = LocalDateTime.of(2107, 12, 31, 23, 59, 58);

  private DosTime() {}

  static int fromEpochSecond(long epochSecond) {
    long clampedSecond =
        Math.clamp(
            epochSecond,
            MIN_TIME.toEpochSecond(ZoneOffset.UTC),
            MAX_TIME.toEpochSecond(ZoneOffset.UTC));
    LocalDateTime time = LocalDateTime.ofEpochSecond(clampedSecond, 0, ZoneOffset.UTC);
    return (time.getYear() - 1980) << 25
        | time.getMonthValue() << 21
        | time.getDayOfMonth() << 16
        | time.getHour() << 11
        | time.getMinute() << 5
        | time.getSecond() / 2;
  }

  /// Decodes a DOS timestamp, or returns 1980-01-01 if it is invalid.
  static LocalDateTime toLocalDateTime(int dosTime) {
    try {
      return LocalDateTime.of(
          1980 + (dosTime >>> 25),
          dosTime >>> 21 & 15,
          dosTime >>> 16 & 31,
          dosTime >>> 11 & 31,
          dosTime >>> 5 & 63,
          (dosTime & 31) * 2);
    } catch (DateTimeException _) {
      return MIN_TIME;
    }
  }
}
