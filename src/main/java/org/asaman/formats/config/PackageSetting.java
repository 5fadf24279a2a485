package org.asaman.formats.config;

import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/// The declaration of one key of a `[packages.NAME]` table. [PackageSettings] holds all
/// declarations.
///
/// @param defaultValue the value to use if no table sets the key
/// @param merge combines the value from an earlier table with a non-default value from a later one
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

  /// Parses and validates a setting's value. It is only called if the table contains the key.
  @FunctionalInterface
  public interface Parser<T> {
    T parse(PackageTable table, String key);
  }

  /// Describes whether and how a setting is stored in build locks and build records.
  public sealed interface Locking<T> {}

  /// Marks a setting that can affect the wheel, and is therefore stored in locks and build records.
  ///
  /// @param lines formats a non-default value. The default is never stored, so adding a new setting
  ///   leaves existing locks valid
  /// @param reorder sorts a value into the order of the lock, if its order has no effect on the
  ///   build
  record Locked<T>(Function<T, Stream<String>> lines, BiFunction<LockOrderSorter, T, T> reorder)
      implements Locking<T> {
    /// Creates the lock format for a setting whose value is never reordered.
    Locked(Function<T, Stream<String>> lines) {
      this(lines, (_, value) -> value);
    }
  }

  /// Marks a setting that locks and build records omit.
  ///
  /// @param reason explains why the setting cannot affect the wheel
  record NotLocked<T>(String reason) implements Locking<T> {}

  Stream<String> lockLines(PackageConfig config) {
    return locking instanceof Locked<T> lockFormat
        ? lockFormat.lines().apply(config.get(this))
        : Stream.empty();
  }
}
