package org.asaman.formats.config;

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

/// How old a release must be for an installer to take it, as in uv's `exclude-newer`.
///
/// @param before a fixed moment; the end of time if there is none
public record Cooldown(Instant before, Optional<Duration> age) {
  public static final Cooldown NONE = new Cooldown(Instant.MAX, Optional.empty());

  private static final String PART =
      "(\\d{1,7}(?:\\.\\d{1,9})?) *(w(?:ee)?ks?|w|days?|d|h(?:ou)?rs?|h|min(?:ute)?s?|m|sec(?:ond)?s?|s)";
  private static final Map<Character, Integer> SECONDS =
      Map.of('w', 604_800, 'd', 86_400, 'h', 3600, 'm', 60, 's', 1);

  /// Reads `false`, a date, a time, or a duration such as `1 week` or `P7D`. A date includes its
  /// day, in UTC.
  public static Cooldown parse(String text) {
    if (text.equalsIgnoreCase("false")) {
      return NONE;
    }
    Optional<Duration> age = duration(text);
    if (age.isPresent()) {
      return new Cooldown(Instant.MAX, age);
    }
    try {
      return new Cooldown(
          text.length() <= 10
              ? LocalDate.parse(text).plusDays(1).atStartOfDay(ZoneOffset.UTC).toInstant()
              : OffsetDateTime.parse(text.replace(' ', 'T')).toInstant(),
          Optional.empty());
    } catch (DateTimeParseException _) {
      throw new IllegalArgumentException("'" + text + "' is neither a date nor a duration");
    }
  }

  /// Empty if the text is no duration.
  public static Optional<Duration> duration(String text) {
    String words = text.toLowerCase(Locale.ROOT);
    // In ISO 8601, an M before the T means months, which no installer takes.
    if (words.matches("[+-]?p?(?:[t, ]*" + PART + "){1,5}(?: ago)?")
        && !words.matches("[+-]?p[^t]*m.*")) {
      double seconds =
          Pattern.compile(PART)
              .matcher(words)
              .results()
              .mapToDouble(part ->
                  Double.parseDouble(part.group(1))
                      * SECONDS.getOrDefault(part.group(2).charAt(0), 0))
              .sum();
      return Optional.of(Duration.ofSeconds((long) seconds));
    }
    return Optional.empty();
  }

  /// Only what was uploaded before this moment is old enough.
  public Instant cutoff(Instant now) {
    return age.map(now::minus).orElse(before);
  }
}
