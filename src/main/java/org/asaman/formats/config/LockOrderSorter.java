package org.asaman.formats.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.asaman.formats.toml.TomlLiterals;

/// Sorts the values of a package's settings into the order of the build lock, wherever their order
/// has no effect on the build.
///
/// TOML formatters sort arrays and tables, but build records and the digests in the verified file
/// depend on the original order. This class only moves values, so a lock cannot add, drop or change
/// one. Patches and the values of one `config-settings` key always keep the user's order.
///
/// @param lockLines the package's settings in the build lock, in the format of
///   [PackageConfig#lockLines]
public record LockOrderSorter(List<String> lockLines) {
  public PackageConfig applyTo(PackageConfig config) {
    if (config.lockLines().equals(lockLines)) {
      return config;
    }
    PackageConfig result = config;
    for (PackageSetting<?> setting : config.nonDefaultSettings()) {
      result = reorder(result, setting);
    }
    return result;
  }

  private <T> PackageConfig reorder(PackageConfig config, PackageSetting<T> setting) {
    return setting.locking() instanceof PackageSetting.Locked<T> locking
        ? config.with(setting, locking.reorder().apply(this, config.get(setting)))
        : config;
  }

  /// Sorts values that the lock records as `key a, b`.
  List<String> sortCommaSeparated(String key, List<String> values) {
    return sortByPosition(values, ", " + lockedValue(key) + ", ", text -> ", " + text + ", ");
  }

  /// Sorts values that the lock records as `key ["a", "b"]`.
  List<String> sortArray(String key, List<String> values) {
    return sortByPosition(values, lockedValue(key), TomlLiterals::string);
  }

  /// Sorts values that the lock records on one line each.
  <T> List<T> sortLines(List<T> values, Function<T, String> formatLine) {
    return sortByPosition(
        values,
        "\n" + String.join("\n", lockLines) + "\n",
        value -> "\n" + formatLine.apply(value) + "\n");
  }

  List<PackageConfig.ExtraSource> sortSources(List<PackageConfig.ExtraSource> sources) {
    return hasOverlappingPaths(sources)
        ? sources
        : sortLines(sources, PackageConfig.ExtraSource::lockLine);
  }

  private String lockedValue(String key) {
    return lockLines.stream()
        .filter(line -> line.startsWith(key + " "))
        .map(line -> line.substring(key.length() + 1))
        .findFirst()
        .orElse("");
  }

  /// Sorts values by the position of their formatted form in `text`. Returns them unchanged if one
  /// does not occur in `text`.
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

  /// Returns true if one extra source can overwrite the files of another, so that their order
  /// matters.
  private static boolean hasOverlappingPaths(List<PackageConfig.ExtraSource> sources) {
    List<String> paths = sources.stream().map(source -> source.destination() + "/").toList();
    return paths.stream().anyMatch(path -> paths.stream().filter(path::startsWith).count() > 1);
  }
}
