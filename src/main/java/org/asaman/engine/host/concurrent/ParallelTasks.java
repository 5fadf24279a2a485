package org.asaman.engine.host.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Runs tasks concurrently and returns their results in input order. Interrupting the calling
/// thread interrupts all tasks, and waits for them to clean up.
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
    List<InterruptibleRunnable> _ =
        map(
            tasks.length,
            List.of(tasks),
            task -> {
              task.run();
              return task;
            });
  }

  /// Applies an I/O-bound function to each item, on up to [#MAX_CONCURRENT_FETCHES] virtual
  /// threads.
  public static <T, R> List<R> mapIo(List<T> items, InterruptibleFunction<T, R> function)
      throws InterruptedException {
    return mapOnPool(
        Executors.newFixedThreadPool(MAX_CONCURRENT_FETCHES, Thread.ofVirtual().factory()),
        items,
        function);
  }

  /// Applies a function to all items at once, with one virtual thread per item.
  public static <T, R> List<R> mapUnbounded(List<T> items, InterruptibleFunction<T, R> function)
      throws InterruptedException {
    return mapOnPool(Executors.newVirtualThreadPerTaskExecutor(), items, function);
  }

  /// Applies a function to each item, on up to `jobs` platform threads.
  ///
  /// Use this instead of virtual threads for tasks that start subprocesses. A subprocess may be
  /// killed when the OS thread that started it exits.
  public static <T, R> List<R> map(int jobs, List<T> items, InterruptibleFunction<T, R> function)
      throws InterruptedException {
    return mapOnPool(Executors.newFixedThreadPool(jobs), items, function);
  }

  private static <T, R> List<R> mapOnPool(
      ExecutorService pool, List<T> items, InterruptibleFunction<T, R> function)
      throws InterruptedException {
    List<R> results = new ArrayList<>();
    try (pool) {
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
