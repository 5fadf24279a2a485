package org.asaman.engine.host.concurrent;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A value made when it is first asked for; a failure is not remembered.
public final class Lazy<T> implements Supplier<T> {
  private final Supplier<T> maker;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable T value;

  public Lazy(Supplier<T> maker) {
    this.maker = maker;
  }

  /// Begins to make the value, for someone who asks for it later; a failure is theirs.
  public void begin() {
    Thread _ =
        Thread.startVirtualThread(() -> {
          try {
            T _ = get();
          } catch (RuntimeException _) {
            // It is made anew, and fails again, where it is needed.
          }
        });
  }

  @Override
  public T get() {
    return ParallelTasks.exclusively(lock, this::make);
  }

  private T make() {
    if (value == null) {
      value = maker.get();
    }
    return value;
  }
}
