package org.asaman.formats.config;

import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/// Defines one key of a `[packages.NAME]` table, such as `patches`: how its value is parsed, merged
/// and stored in the build lock.
///
/// @param merge combines the earlier and the later value when two tables for a package set this key
public record PackageSettingDefinition<T>(
    String key,
    Stage stage,
    T defaultValue,
    Parser<T> parser,
    BinaryOperator<T> merge,
    Locking<T> locking) {

  /// The step of a build that a setting affects. Locks list settings in this order.
  public enum Stage {
    /// The setting downloads extra files into the source tree.
    FETCH,
    /// The setting patches the source tree, or selects the subdirectory to build.
    PREPARE,
    /// The setting configures the build backend or its environment.
    BUILD,
    /// The setting applies to the wheel after the build backend has written it.
    WHEEL
  }

  /// Parses and validates the value of one setting. Runs only for keys that are present in the TOML
  /// table.
  @FunctionalInterface
  public interface Parser<T> {
    T parse(PackageSettingsParser settingsParser, String key);
  }

  /// Describes whether and how a setting is stored in build locks and build records.
  public sealed interface Locking<T> {}

  /// Marks a setting that is stored in build locks and build records, because it can affect the
  /// wheel. Default values are omitted, so existing locks stay valid when asaman gains a new
  /// setting.
  ///
  /// @param lines formats the value as lines for the build lock
  /// @param reorder sorts a list as in the build lock, so that a reordered list does not count as a
  ///   changed setting
  record Locked<T>(
      Function<T, Stream<String>> lines, BiFunction<SettingsOrderRestorer, T, T> reorder)
      implements Locking<T> {
    Locked(Function<T, Stream<String>> lines) {
      this(lines, (_, value) -> value);
    }
  }

  /// Marks a setting that is not saved in the build lock or in build records.
  ///
  /// @param reason explains why the setting cannot affect the wheel
  record NotLocked<T>(String reason) implements Locking<T> {}

  Stream<String> lockLines(PackageBuildConfig config) {
    return locking instanceof Locked<T> lockFormat
        ? lockFormat.lines().apply(config.get(this))
        : Stream.empty();
  }
}
