package org.asaman.engine.execution.remote;

import java.time.Duration;
import org.asaman.engine.host.concurrent.Backoff;

/// How long a server is waited for: for an answer, and before a call is made again.
///
/// @param attempts how often a server that answers is asked for the same in all
/// @param away how often one that does not answer at all
/// @param first the pause after the first failure; each further one is twice as long
/// @param answer what a call takes at most whose answer is small
/// @param silence after this time without a word an operation is asked for again: the line may be
///   dead
record RetryPolicy(
    int attempts, int away, Duration first, Duration longest, Duration answer, Duration silence) {
  /// Two minutes in all for a server that is away: a busy one needs that long to start again.
  static final RetryPolicy USUAL =
      new RetryPolicy(
          5,
          10,
          Duration.ofSeconds(3),
          Duration.ofSeconds(22),
          Duration.ofSeconds(60),
          Duration.ofMinutes(2));

  /// For the first call: nobody waits long to hear that an address is wrong.
  RetryPolicy hasty() {
    int few = Math.min(3, attempts);
    return new RetryPolicy(few, few, first.dividedBy(2), longest, answer, silence);
  }

  /// Waits after a failure; `failures` counts from 1.
  void pause(int failures) throws InterruptedException {
    Thread.sleep(new Backoff(first, longest).delay(Math.max(0, failures - 1)));
  }
}
