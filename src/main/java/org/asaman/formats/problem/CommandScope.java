package org.asaman.formats.problem;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds what one command has read: its view of the user's files, its piped input, and the secrets
/// in its URLs. All threads that the command starts share it, and it ends with the command.
public final class CommandScope {
  private static final InheritableThreadLocal<Map<Class<?>, Object>> VALUES =
      new InheritableThreadLocal<>();

  private CommandScope() {}

  /// Calls `command` in a new, empty scope.
  public static <T, X extends Throwable> T run(ScopedValue.CallableOp<T, X> command) throws X {
    return runWith(new ConcurrentHashMap<>(), command);
  }

  /// Returns the current command's value of a type, and creates it on first use. Outside a command,
  /// each call creates a new one.
  public static <T> T get(Class<T> type, Supplier<T> creator) {
    Map<Class<?>, Object> values = VALUES.get();
    return values == null
        ? creator.get()
        : type.cast(values.computeIfAbsent(type, _ -> creator.get()));
  }

  /// Returns an executor that runs tasks in the current scope, for the threads of a library.
  public static Executor shareWith(Executor executor) {
    Map<Class<?>, Object> values = VALUES.get();
    return task ->
        executor.execute(() ->
            runWith(
                values,
                () -> {
                  task.run();
                  return task;
                }));
  }

  private static <T, X extends Throwable> T runWith(
      @Nullable Map<Class<?>, Object> values, ScopedValue.CallableOp<T, X> command) throws X {
    Map<Class<?>, Object> outer = VALUES.get();
    VALUES.set(values);
    try {
      return command.call();
    } finally {
      VALUES.set(outer);
    }
  }
}
