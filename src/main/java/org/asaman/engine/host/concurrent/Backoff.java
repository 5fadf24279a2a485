package org.asaman.engine.host.concurrent;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// When to try again: the pause doubles from `first`, with jitter, and is never over `longest`.
/// Indexes, code hosts, build servers and busy files all retry by it.
public record Backoff(Duration first, Duration longest) {
  public static final Backoff USUAL = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(60));

  /// Between half and the whole of the doubled time, and at least what the server asked for.
  Duration after(int failed, Optional<Duration> retryAfter, double jitter) {
    Duration doubled = first.multipliedBy(1L << Math.min(failed, 10));
    Duration own = Duration.ofNanos((long) (doubled.toNanos() * (0.5 + jitter / 2)));
    Duration asked = retryAfter.orElse(Duration.ZERO);
    Duration wait = own.compareTo(asked) > 0 ? own : asked;
    return wait.compareTo(longest) > 0 ? longest : wait;
  }

  /// The pause that follows this many earlier ones.
  public Duration after(int failed) {
    return after(failed, Optional.empty(), ThreadLocalRandom.current().nextDouble());
  }

  /// Reads the header `Retry-After`: seconds or a date (RFC 9110, 10.2.3).
  public static Optional<Duration> asked(String header) {
    try {
      return Optional.of(
          header.matches("\\d{1,18}")
              ? Duration.ofSeconds(Long.parseLong(header))
              : Duration.between(
                  Instant.now(),
                  DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from)));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  /// Whether a request that got this HTTP status may succeed a little later.
  public static boolean mayHelp(int status) {
    return status >= 500 || status == 408 || status == 425 || status == 429;
  }

  /// Waits for the next try. False, at once, if all `retries` have been used.
  public boolean again(int used, int retries, Optional<Duration> retryAfter) {
    if (used >= retries) {
      return false;
    }
    try {
      Thread.sleep(after(used, retryAfter, ThreadLocalRandom.current().nextDouble()));
      return true;
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted between two tries");
    }
  }
}
