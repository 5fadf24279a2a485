package org.asaman.formats.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.asaman.formats.toml.TomlLiterals;

/// Sorts a package's settings as asaman's lock lists them, wherever their order has no meaning.
///
/// Formatters sort arrays and tables, while build records and seals contain the settings in their
/// original order. This class only moves values, so a lock cannot add, drop or change one. Patches
/// and the values of one `config-settings` key always keep the user's order.
///
/// @param facts the lines of [PackageConfig#facts] that the lock has for the package
public record LockOrderSorter(List<String> facts) {
  public PackageConfig applyTo(PackageConfig config) {
    if (config.facts().equals(facts)) {
      return config;
    }
    PackageConfig result = config;
    for (PackageSetting<?> setting : config.configured()) {
      result = reorder(result, setting);
    }
    return result;
  }

  private <T> PackageConfig reorder(PackageConfig config, PackageSetting<T> setting) {
    return setting.locking() instanceof PackageSetting.Locked<T> locked
        ? config.with(setting, locked.reorder().apply(this, config.get(setting)))
        : config;
  }

  /// Sorts values that the lock records as `key a, b`.
  List<String> sortCommaSeparated(String key, List<String> values) {
    return sorted(values, ", " + value(key) + ", ", text -> ", " + text + ", ");
  }

  /// Sorts values that the lock records as `key ["a", "b"]`.
  List<String> sortArray(String key, List<String> values) {
    return sorted(values, value(key), TomlLiterals::string);
  }

  /// Sorts values that the lock records on one line each.
  <T> List<T> sortLines(List<T> values, Function<T, String> line) {
    return sorted(
        values, "\n" + String.join("\n", facts) + "\n", value -> "\n" + line.apply(value) + "\n");
  }

  List<PackageConfig.ExtraSource> sortSources(List<PackageConfig.ExtraSource> sources) {
    return overlap(sources) ? sources : sortLines(sources, PackageConfig.ExtraSource::fact);
  }

  private String value(String key) {
    return facts.stream()
        .filter(fact -> fact.startsWith(key + " "))
        .map(fact -> fact.substring(key.length() + 1))
        .findFirst()
        .orElse("");
  }

  /// Sorts values by where `text` spells them. Returns them unchanged if it lacks one.
  private static <T> List<T> sorted(List<T> values, String text, Function<T, String> spelling) {
    Map<T, Integer> lastPositions = new HashMap<>();
    List<Map.Entry<Integer, T>> positions = new ArrayList<>();
    for (T value : values) {
      int position = text.indexOf(spelling.apply(value), lastPositions.getOrDefault(value, -1) + 1);
      if (position < 0) {
        return values;
      }
      lastPositions.put(value, position);
      positions.add(Map.entry(position, value));
    }
    return positions.stream().sorted(Map.Entry.comparingByKey()).map(Map.Entry::getValue).toList();
  }

  /// Whether one source can overwrite the files of another, so that their order matters.
  private static boolean overlap(List<PackageConfig.ExtraSource> sources) {
    List<String> paths = sources.stream().map(source -> source.to() + "/").toList();
    return paths.stream().anyMatch(path -> paths.stream().filter(path::startsWith).count() > 1);
  }
}
