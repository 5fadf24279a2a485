/// Concurrency utilities: parallel tasks, values that are computed once, per-key locks and retry
/// backoff. Their waits are interruptible, so that Ctrl-C cancels a run promptly.
///
/// Start at [ParallelTasks].
package org.asaman.engine.host.concurrent;
