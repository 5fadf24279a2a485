package org.asaman.cluster;

import java.time.Duration;

/// The timeouts and retry limits for calls to a remote server.
///
/// @param maxAttempts the total number of attempts if the server responds with errors
/// @param maxAttemptsIfUnavailable the total number of attempts if the server is unreachable
/// @param initialDelay the delay after the first failure, doubled after each further one
/// @param callTimeout the timeout of a call that transfers little data
/// @param idleTimeout how long an execution stream may be silent before it is reopened, in case the
///   connection is dead
record RetryPolicy(
    int maxAttempts,
    int maxAttemptsIfUnavailable,
    Duration initialDelay,
    Duration maxDelay,
    Duration callTimeout,
    Duration idleTimeout) {
  /// Retries an unreachable server for about two minutes, which is long enough for a server
  /// restart.
  static final RetryPolicy DEFAULT =
      new RetryPolicy(
          5,
          10,
          Duration.ofSeconds(3),
          Duration.ofSeconds(22),
          Duration.ofSeconds(60),
          Duration.ofMinutes(2));

  /// Returns a policy with fewer and faster retries. Used when first connecting, so that a wrong
  /// URL is reported quickly.
  RetryPolicy failFast() {
    int reducedAttempts = Math.min(3, maxAttempts);
    return new RetryPolicy(
        reducedAttempts,
        reducedAttempts,
        initialDelay.dividedBy(2),
        maxDelay,
        callTimeout,
        idleTimeout);
  }
}
