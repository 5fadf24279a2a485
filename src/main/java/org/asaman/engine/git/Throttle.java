package org.asaman.engine.git;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.SetupException;
import org.jspecify.annotations.Nullable;

/// Holds back all threads from a server that limits requests, and gives up on it for all.
final class Throttle {
  private static final List<Duration> PAUSES =
      List.of(Duration.ofSeconds(2), Duration.ofSeconds(8), Duration.ofSeconds(30));
  private static final Duration LONGEST = Duration.ofMinutes(1);

  private Instant notBefore = Instant.EPOCH;
  private @Nullable AsamanException givenUp;

  /// Returns when the server may be asked.
  synchronized void await() {
    while (givenUp == null && Instant.now().isBefore(notBefore)) {
      try {
        wait(Math.max(1, Duration.between(Instant.now(), notBefore).toMillis()));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new CancellationException("interrupted between two tries");
      }
    }
    if (givenUp != null) {
      throw new SetupException(givenUp);
    }
  }

  /// Starts a pause. False if the tries are used up, or the server asks for too long a pause.
  ///
  /// @param earlier how many pauses this request has had
  synchronized boolean pause(int earlier, Optional<Duration> asked) {
    if (earlier >= PAUSES.size() || asked.filter(time -> time.compareTo(LONGEST) > 0).isPresent()) {
      return false;
    }
    Instant end = Instant.now().plus(asked.orElse(PAUSES.get(earlier)));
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
