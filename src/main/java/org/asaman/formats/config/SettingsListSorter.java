package org.asaman.formats.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.asaman.formats.toml.TomlValueFormatter;

/// Sorts the lists in a package's settings into the order saved in the build lock.
///
/// A TOML formatter may turn `libraries = ["b", "a"]` into `["a", "b"]`. Without this class, asaman
/// would see a changed setting, and would build and verify the package again.
///
/// Only the order is taken from the untrusted build lock, never the values. Lists whose order
/// matters, such as `patches`, are left alone.
///
/// @param lockLines the lines of the build lock that hold the package's settings
public record SettingsListSorter(List<String> lockLines) {
  public PackageBuildConfig applyTo(PackageBuildConfig config) {
    if (config.lockLines().equals(lockLines)) {
      return config;
    }
    PackageBuildConfig result = config;
    for (PackageSettingDefinition<?> setting : config.nonDefaultSettings()) {
      result = reorder(result, setting);
    }
    return result;
  }

  private <T> PackageBuildConfig reorder(
      PackageBuildConfig config, PackageSettingDefinition<T> setting) {
    return setting.locking() instanceof PackageSettingDefinition.Locked<T> locking
        ? config.with(setting, locking.listSorter().apply(this, config.get(setting)))
        : config;
  }

  /// Sorts the values of a comma-separated setting into the order that they have in the build lock.
  /// For example, if the build lock says `build-requires b, a`, then `[a, b]` becomes `[b, a]`.
  List<String> sortCommaSeparated(String key, List<String> values) {
    return sortByPosition(values, ", " + lockedValue(key) + ", ", text -> ", " + text + ", ");
  }

  /// Sorts the values of an array setting, such as `libraries`, into the order that they have in
  /// the build lock.
  List<String> sortArray(String key, List<String> values) {
    return sortByPosition(values, lockedValue(key), TomlValueFormatter::string);
  }

  /// Sorts the values into the order in which they appear in the build lock.
  ///
  /// @param formatLine converts a value to its line in the build lock
  <T> List<T> sortLines(List<T> values, Function<T, String> formatLine) {
    return sortByPosition(
        values,
        "\n" + String.join("\n", lockLines) + "\n",
        value -> "\n" + formatLine.apply(value) + "\n");
  }

  List<PackageBuildConfig.ExtraSource> sortSources(List<PackageBuildConfig.ExtraSource> sources) {
    return hasOverlappingPaths(sources)
        ? sources
        : sortLines(sources, PackageBuildConfig.ExtraSource::lockLine);
  }

  private String lockedValue(String key) {
    return lockLines.stream()
        .filter(line -> line.startsWith(key + " "))
        .map(line -> line.substring(key.length() + 1))
        .findFirst()
        .orElse("");
  }

  /// Sorts the values into the order in which they appear in `text`. Keeps the original order if
  /// any value is not found.
  ///
  /// @param format converts a value to the string to search for
  private static <T> List<T> sortByPosition(
      List<T> values, String text, Function<T, String> format) {
    Map<T, Integer> lastPositions = new HashMap<>();
    List<Map.Entry<Integer, T>> positions = new ArrayList<>();
    for (T value : values) {
      int position = text.indexOf(format.apply(value), lastPositions.getOrDefault(value, -1) + 1);
      if (position < 0) {
        return values;
      }
      lastPositions.put(value, position);
      positions.add(Map.entry(position, value));
    }
    return positions.stream().sorted(Map.Entry.comparingByKey()).map(Map.Entry::getValue).toList();
  }

  /// Returns true if two `sources` entries write to overlapping paths, such as `vendor` and
  /// `vendor/zlib`. Their order then matters, because one can overwrite the other's files.
  private static boolean hasOverlappingPaths(List<PackageBuildConfig.ExtraSource> sources) {
    List<String> paths = sources.stream().map(source -> source.destination() + "/").toList();
    return paths.stream().anyMatch(path -> paths.stream().filter(path::startsWith).count() > 1);
  }
}
