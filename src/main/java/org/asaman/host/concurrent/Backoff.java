package org.asaman.host.concurrent;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// Exponential backoff with jitter: the delay doubles from `initialDelay` up to `maxDelay`. It is
/// used for retries on package indexes, git hosts, build servers and locked files.
public record Backoff(Duration initialDelay, Duration maxDelay) {
  public static final Backoff DEFAULT = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(60));

  /// Returns the delay before the next retry. The server's `Retry-After` can lengthen the delay,
  /// but never beyond `maxDelay`.
  ///
  /// @param jitter a random number from 0 to 1; 0 halves the exponential delay, and 1 leaves it
  ///   unchanged
  Duration delay(int retryCount, Optional<Duration> retryAfter, double jitter) {
    Duration exponentialDelay = initialDelay.multipliedBy(1L << Math.min(retryCount, 10));
    Duration jitteredDelay =
        Duration.ofNanos((long) (exponentialDelay.toNanos() * (0.5 + jitter / 2)));
    Duration serverDelay = retryAfter.orElse(Duration.ZERO);
    Duration delay = jitteredDelay.compareTo(serverDelay) > 0 ? jitteredDelay : serverDelay;
    return delay.compareTo(maxDelay) > 0 ? maxDelay : delay;
  }

  /// Returns the delay before the next attempt, after `retryCount` earlier retries.
  public Duration delay(int retryCount) {
    return delay(retryCount, Optional.empty(), ThreadLocalRandom.current().nextDouble());
  }

  /// Parses a `Retry-After` header, which holds seconds or a date (RFC 9110, 10.2.3).
  public static Optional<Duration> parseRetryAfter(String header) {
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

  /// Returns true if a request that got this HTTP status may succeed when retried.
  public static boolean isRetryableStatus(int status) {
    return status >= 500 || status == 408 || status == 425 || status == 429;
  }

  /// Sleeps until the next attempt is due and returns true. Returns false immediately if no retries
  /// are left.
  public boolean awaitRetry(int retryCount, int maxRetries, Optional<Duration> retryAfter) {
    if (retryCount >= maxRetries) {
      return false;
    }
    try {
      Thread.sleep(delay(retryCount, retryAfter, ThreadLocalRandom.current().nextDouble()));
      return true;
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while waiting to retry");
    }
  }
}
