package org.asaman.host.git;

/// How long to keep trying a git server that fails or does not answer.
public enum GitRetryPolicy {
  /// Retries, and waits until rate limits end. Use this if the repository is essential.
  PERSISTENT,

  /// Retries only once, gives a server a few seconds to start its answer, and skips a server that
  /// is down for the rest of the run. A server that has started to answer gets the usual time to
  /// finish, and to end its rate limit.
  FAIL_FAST
}
