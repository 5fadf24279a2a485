package org.asaman.formats.requirements;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// A cutoff date or minimum age that excludes recent releases, like uv's `exclude-newer`.
///
/// @param fixedCutoff the absolute cutoff date, or `Instant.MAX` if there is none
public record DependencyCooldown(Instant fixedCutoff, Optional<Duration> minAge) {
  public static final DependencyCooldown NONE =
      new DependencyCooldown(Instant.MAX, Optional.empty());

  private static final String DURATION_PART_REGEX =
      "(\\d{1,7}(?:\\.\\d{1,9})?) *(w(?:ee)?ks?|w|days?|d|h(?:ou)?rs?|h|min(?:ute)?s?|m|sec(?:ond)?s?|s)";
  private static final Map<Character, Integer> SECONDS_PER_UNIT =
      Map.of('w', 604_800, 'd', 86_400, 'h', 3600, 'm', 60, 's', 1);

  /// Parses `false`, a date, a timestamp, or a duration such as `1 week` or `P7D`. A date allows
  /// uploads until the end of that day in UTC.
  public static DependencyCooldown parse(String text) {
    if (text.equalsIgnoreCase("false")) {
      return NONE;
    }
    Optional<Duration> minAge = parseDuration(text);
    if (minAge.isPresent()) {
      return new DependencyCooldown(Instant.MAX, minAge);
    }
    try {
      return new DependencyCooldown(
          text.length() <= 10
              ? LocalDate.parse(text).plusDays(1).atStartOfDay(ZoneOffset.UTC).toInstant()
              : OffsetDateTime.parse(text.replace(' ', 'T')).toInstant(),
          Optional.empty());
    } catch (DateTimeParseException _) {
      throw new IllegalArgumentException(
          "'" + text + "' is neither a date (2024-01-31) nor a duration (7 days)");
    }
  }

  /// Parses a duration such as `1 week` or `P7D`. Returns empty if `text` is not a duration.
  public static Optional<Duration> parseDuration(String text) {
    String lowerCaseText = text.toLowerCase(Locale.ROOT);
    // In ISO 8601, an M before the T means months, which no installer accepts.
    if (lowerCaseText.matches("[+-]?p?(?:[t, ]*" + DURATION_PART_REGEX + "){1,5}(?: ago)?")
        && !lowerCaseText.matches("[+-]?p[^t]*m.*")) {
      double seconds =
          Pattern.compile(DURATION_PART_REGEX)
              .matcher(lowerCaseText)
              .results()
              .mapToDouble(part ->
                  Double.parseDouble(part.group(1))
                      * SECONDS_PER_UNIT.getOrDefault(part.group(2).charAt(0), 0))
              .sum();
      return Optional.of(Duration.ofSeconds((long) seconds));
    }
    return Optional.empty();
  }

  /// Returns the cutoff date as of `now`. Only files uploaded before it may be used.
  public Instant cutoff(Instant now) {
    return minAge.map(now::minus).orElse(fixedCutoff);
  }
}
