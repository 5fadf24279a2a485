package org.asaman.host.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Runs tasks on platform threads, and returns their results in input order. Interrupting the
/// calling thread interrupts all tasks, and waits for them to clean up.
///
/// asaman starts no virtual thread. Those can deadlock while they load classes from a jar: each
/// pins its carrier thread, and the one with the jar's lock then finds no carrier.
public final class ParallelTasks {
  public static final int MAX_CONCURRENT_FETCHES = 8;

  private ParallelTasks() {}

  public interface InterruptibleFunction<T, R> {
    R apply(T item) throws InterruptedException;
  }

  public interface InterruptibleRunnable {
    void run() throws InterruptedException;
  }

  /// Runs each task on its own thread, and waits for all of them.
  public static void runAll(InterruptibleRunnable... tasks) throws InterruptedException {
    Thread caller = Thread.currentThread();
    AtomicReference<OutOfMemoryError> exhaustion = new AtomicReference<>();
    try {
      List<InterruptibleRunnable> _ =
          map(
              tasks.length,
              List.of(tasks),
              task -> {
                try {
                  task.run();
                } catch (OutOfMemoryError e) {
                  // The other tasks may be waiting for one that could not start its threads.
                  exhaustion.set(e);
                  caller.interrupt();
                }
                return task;
              });
    } catch (InterruptedException e) {
      if (exhaustion.get() == null) {
        throw e;
      }
    }
    if (exhaustion.get() != null) {
      var _ = Thread.interrupted();
      throw exhaustion.get();
    }
  }

  /// Applies an I/O-bound function to each item, on up to [#MAX_CONCURRENT_FETCHES] threads.
  public static <T, R> List<R> mapIo(List<T> items, InterruptibleFunction<T, R> function)
      throws InterruptedException {
    return map(MAX_CONCURRENT_FETCHES, items, function);
  }

  /// Applies a function to each item, on up to `jobs` threads.
  public static <T, R> List<R> map(int jobs, List<T> items, InterruptibleFunction<T, R> function)
      throws InterruptedException {
    List<R> results = new ArrayList<>();
    try (ExecutorService pool = Executors.newFixedThreadPool(jobs)) {
      List<Callable<R>> tasks =
          items.stream().<Callable<R>>map(item -> () -> function.apply(item)).toList();
      for (Future<R> future : pool.invokeAll(tasks)) {
        results.add(future.get());
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case RuntimeException exception -> throw exception;
        case Error error -> throw error;
        case null, default -> throw new IllegalStateException(e);
      }
    }
    return results;
  }

  /// Runs `action` while holding `lock`. Unlike with `synchronized`, waiting for the lock is
  /// interruptible.
  public static <T> T withLock(ReentrantLock lock, Supplier<T> action) {
    try {
      if (!lock.tryLock()) {
        lock.lockInterruptibly();
      }
    } catch (InterruptedException _) {
      throw cancelled("interrupted while waiting for another thread's work");
    }
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  /// Restores the thread's interrupt flag after an [InterruptedException], and returns the
  /// exception to throw.
  public static CancellationException cancelled(String message) {
    Thread.currentThread().interrupt();
    return new CancellationException(message);
  }
}
