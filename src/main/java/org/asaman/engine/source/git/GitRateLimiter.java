package org.asaman.engine.source.git;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.SetupException;
import org.jspecify.annotations.Nullable;

/// Holds back all threads from a server that limits requests, and gives up on it for all.
final class GitRateLimiter {
  private static final Backoff PAUSE = new Backoff(Duration.ofSeconds(8), Duration.ofMinutes(1));

  private Instant notBefore = Instant.EPOCH;
  private @Nullable AsamanException givenUp;

  /// Returns when the server may be asked.
  synchronized void await() {
    while (givenUp == null && Instant.now().isBefore(notBefore)) {
      try {
        wait(Math.max(1, Duration.between(Instant.now(), notBefore).toMillis()));
      } catch (InterruptedException _) {
        throw ParallelTasks.cancelled("interrupted between two tries");
      }
    }
    if (givenUp != null) {
      throw new SetupException(givenUp);
    }
  }

  /// Starts a pause. False if the server asks for too long a pause.
  ///
  /// @param earlier how many pauses this request has had
  synchronized boolean pause(int earlier, Optional<Duration> asked) {
    if (asked.filter(time -> time.compareTo(PAUSE.longest()) > 0).isPresent()) {
      return false;
    }
    Instant end = Instant.now().plus(asked.orElseGet(() -> PAUSE.after(earlier)));
    notBefore = end.isAfter(notBefore) ? end : notBefore;
    return true;
  }

  /// From now on, every request fails with this.
  synchronized SetupException giveUp(AsamanException why) {
    givenUp = why;
    notifyAll();
    return new SetupException(why);
  }
}
