package org.asaman.host.concurrent;

import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Computes a value once per key, even if several threads request it concurrently.
///
/// Failures are cached too, and rethrown to every caller. But if the computing thread is
/// interrupted, the next caller retries.
public final class ComputeOnceMap<K, V> {
  private final ConcurrentHashMap<K, FutureTask<V>> tasks = new ConcurrentHashMap<>();

  public V get(K key, Callable<V> loader) {
    while (true) {
      FutureTask<V> newTask = new FutureTask<>(loader);
      FutureTask<V> existingTask = tasks.putIfAbsent(key, newTask);
      FutureTask<V> task = existingTask == null ? newTask : existingTask;
      task.run();
      try {
        return task.get();
      } catch (InterruptedException _) {
        throw ParallelTasks.cancelled("interrupted while waiting for another thread's work");
      } catch (ExecutionException e) {
        switch (e.getCause()) {
          case CancellationException cancellation -> {
            boolean _ = tasks.remove(key, task);
            if (Thread.currentThread().isInterrupted()) {
              throw cancellation;
            }
          }
          case RuntimeException failure -> throw failure;
          case Error error -> throw error;
          case null, default -> throw new IllegalStateException(e.getCause());
        }
      }
    }
  }
}
