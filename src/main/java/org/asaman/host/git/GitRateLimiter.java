package org.asaman.host.git;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.concurrent.ParallelTasks;
import org.jspecify.annotations.Nullable;

/// Coordinates the backoff of all threads that use one rate-limited git server. Once a thread gives
/// up, the requests of all threads fail.
final class GitRateLimiter {
  private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(8), Duration.ofMinutes(1));

  private Instant pausedUntil = Instant.EPOCH;
  private @Nullable AsamanException permanentFailure;

  /// Blocks until requests to the rate-limited server may resume. Throws if any thread has called
  /// [#giveUp].
  synchronized void await() {
    while (permanentFailure == null && Instant.now().isBefore(pausedUntil)) {
      try {
        wait(Math.max(1, Duration.between(Instant.now(), pausedUntil).toMillis()));
      } catch (InterruptedException _) {
        throw ParallelTasks.cancelled("interrupted between two tries");
      }
    }
    if (permanentFailure != null) {
      throw new MachineSetupException(permanentFailure);
    }
  }

  /// Pauses all requests to the server. Returns false, without pausing, if `retryAfter` exceeds the
  /// maximum backoff.
  ///
  /// @param previousPauses the number of times that the current request has already been paused
  synchronized boolean tryPause(int previousPauses, Optional<Duration> retryAfter) {
    if (retryAfter.filter(delay -> delay.compareTo(BACKOFF.maxDelay()) > 0).isPresent()) {
      return false;
    }
    Instant end = Instant.now().plus(retryAfter.orElseGet(() -> BACKOFF.delay(previousPauses)));
    pausedUntil = end.isAfter(pausedUntil) ? end : pausedUntil;
    return true;
  }

  /// Makes all waiting and future requests fail with `failure`. Returns the exception for the
  /// caller to throw.
  synchronized MachineSetupException giveUp(AsamanException failure) {
    permanentFailure = failure;
    notifyAll();
    return new MachineSetupException(failure);
  }
}
