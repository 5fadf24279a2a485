/// Concurrency utilities: parallel tasks, values that are computed once, per-key locks, retry
/// backoff and the budget of processors. Their waits are interruptible, so that Ctrl-C cancels a
/// run promptly.
///
/// Start at [ParallelTasks].
///
/// [Backoff] doubles the pause between retries, reads `Retry-After`, and lists the HTTP statuses
/// that get another try. `GitRemoteClient`, `GitRateLimiter` and `RetryPolicy` set their own times.
package org.asaman.host.concurrent;
