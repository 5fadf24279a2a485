package org.asaman.formats.config;

import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/// Defines a per-package setting, such as `patches` in a `[packages.NAME]` table.
///
/// @param merge combines two values if the setting is given twice for the same package
/// @param locking how the setting is stored in the build lock
public record PackageSettingDefinition<T>(
    String key,
    Stage stage,
    T defaultValue,
    Parser<T> parser,
    BinaryOperator<T> merge,
    Locking<T> locking) {

  /// The step of a build that a setting affects. The build lock lists settings by stage.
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

  /// Marks a setting that can affect the wheel, and is therefore saved in build locks and build
  /// records. Default values are not saved, so existing locks stay valid when asaman gains a new
  /// setting.
  ///
  /// @param lineFormatter converts the setting's value to lines for the build lock
  /// @param listSorter sorts a list value into the order saved in the build lock. The user can then
  ///   reorder the list without making the lock outdated
  record Locked<T>(
      Function<T, Stream<String>> lineFormatter, BiFunction<SettingsListSorter, T, T> listSorter)
      implements Locking<T> {
    Locked(Function<T, Stream<String>> lineFormatter) {
      this(lineFormatter, (_, value) -> value);
    }
  }

  /// Marks a setting that is not saved in the build lock or in build records.
  ///
  /// @param reason explains why the setting cannot affect the wheel
  record NotLocked<T>(String reason) implements Locking<T> {}

  Stream<String> lockLines(PackageBuildConfig config) {
    return locking instanceof Locked<T> lockFormat
        ? lockFormat.lineFormatter().apply(config.get(this))
        : Stream.empty();
  }
}
