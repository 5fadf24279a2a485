package org.asaman.host.concurrent;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A thread-safe value that is computed on first use. Failures are not cached.
public final class Lazy<T> implements Supplier<T> {
  private final Supplier<T> supplier;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable T value;

  public Lazy(Supplier<T> supplier) {
    this.supplier = supplier;
  }

  /// Creates a lazy value from code that may throw `InterruptedException`. On an interrupt, [#get]
  /// throws `CancellationException` and leaves the thread's interrupt flag set.
  public static <T> Lazy<T> ofInterruptible(ValueOrProblem.Step<T> step) {
    return new Lazy<>(() -> {
      try {
        return step.run();
      } catch (InterruptedException _) {
        throw ParallelTasks.cancelled("interrupted while computing a value");
      }
    });
  }

  /// Starts computing the value in the background, for a later call to [#get].
  public void prefetch() {
    Thread _ =
        Thread.ofPlatform()
            .daemon()
            .start(() -> {
              try {
                T _ = get();
              } catch (RuntimeException _) {
                // The next call to get() repeats the computation and throws the error to its
                // caller.
              }
            });
  }

  @Override
  public T get() {
    return ParallelTasks.withLock(lock, this::computeIfAbsent);
  }

  private T computeIfAbsent() {
    if (value == null) {
      value = supplier.get();
    }
    return value;
  }
}
