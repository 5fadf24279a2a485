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

/// Works on many things side by side and gives the results in order; when the calling thread is
/// interrupted, all that work are, and each ends what it started.
public final class ParallelTasks {
  public static final int FETCHES_AT_ONCE = 8;

  private ParallelTasks() {}

  /// What is done with one of them.
  public interface Work<T, R> {
    R on(T one) throws InterruptedException;
  }

  /// Work without a result.
  public interface Part {
    void run() throws InterruptedException;
  }

  /// Runs each part on a thread of its own.
  public static void together(Part... parts) throws InterruptedException {
    List<Part> _ =
        build(
            parts.length,
            List.of(parts),
            part -> {
              part.run();
              return part;
            });
  }

  /// For work that mostly waits for others.
  public static <T, R> List<R> fetch(List<T> all, Work<T, R> work) throws InterruptedException {
    return run(
        Executors.newFixedThreadPool(FETCHES_AT_ONCE, Thread.ofVirtual().factory()), all, work);
  }

  /// The same for all at once.
  public static <T, R> List<R> each(List<T> all, Work<T, R> work) throws InterruptedException {
    return run(Executors.newVirtualThreadPerTaskExecutor(), all, work);
  }

  /// For work that starts programs, which end with the thread that started them.
  public static <T, R> List<R> build(int jobs, List<T> all, Work<T, R> work)
      throws InterruptedException {
    return run(Executors.newFixedThreadPool(jobs), all, work);
  }

  private static <T, R> List<R> run(ExecutorService pool, List<T> all, Work<T, R> work)
      throws InterruptedException {
    List<R> results = new ArrayList<>();
    try (pool) {
      List<Callable<R>> tasks = all.stream().<Callable<R>>map(one -> () -> work.on(one)).toList();
      for (Future<R> future : pool.invokeAll(tasks)) {
        results.add(future.get());
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case RuntimeException bug -> throw bug;
        case Error error -> throw error;
        case null, default -> throw new IllegalStateException(e);
      }
    }
    return results;
  }

  /// Does work while it holds a lock. Unlike with `synchronized`, an interrupt ends the wait.
  public static <T> T exclusively(ReentrantLock lock, Supplier<T> work) {
    try {
      if (!lock.tryLock()) {
        lock.lockInterruptibly();
      }
    } catch (InterruptedException _) {
      throw cancelled("interrupted while waiting for another thread's work");
    }
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  /// Restores the thread's interrupt after an [InterruptedException], and returns what to throw.
  public static CancellationException cancelled(String message) {
    Thread.currentThread().interrupt();
    return new CancellationException(message);
  }
}
