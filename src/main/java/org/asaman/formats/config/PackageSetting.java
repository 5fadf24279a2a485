package org.asaman.formats.config;

import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/// The declaration of one key of a `[packages.NAME]` table. [PackageSettings] has all of them.
///
/// @param defaultValue the value if no table has the key
/// @param merge combines an earlier value with a later one that is not the default
public record PackageSetting<T>(
    String key,
    Stage stage,
    T defaultValue,
    Parser<T> parser,
    BinaryOperator<T> merge,
    Locking<T> locking) {

  /// The step of a build that a setting affects. Locks list settings in this order.
  public enum Stage {
    /// Adds files to the source.
    FETCH,
    /// Changes the source, or selects a part of it.
    PREPARE,
    /// Configures the build backend and its environment.
    BUILD,
    /// Applies to the wheel after the backend has written it.
    WHEEL
  }

  /// Parses and validates the value of a key that the table has.
  @FunctionalInterface
  public interface Parser<T> {
    T parse(PackageTable table, String key);
  }

  /// Whether and how locks and build records contain a setting.
  public sealed interface Locking<T> {}

  /// A setting that can change the wheel.
  ///
  /// @param lines formats a value that is not the default. The default is never recorded, so a new
  ///   setting leaves existing locks valid
  /// @param reorder sorts a value as a lock lists it, if its order has no meaning
  record Locked<T>(Function<T, Stream<String>> lines, BiFunction<LockOrderSorter, T, T> reorder)
      implements Locking<T> {
    /// For a value that is never reordered.
    Locked(Function<T, Stream<String>> lines) {
      this(lines, (_, value) -> value);
    }
  }

  /// A setting that locks and build records omit.
  ///
  /// @param reason why it cannot change the wheel
  record NotLocked<T>(String reason) implements Locking<T> {}

  Stream<String> lockLines(PackageConfig config) {
    return locking instanceof Locked<T> locked
        ? locked.lines().apply(config.get(this))
        : Stream.empty();
  }
}
