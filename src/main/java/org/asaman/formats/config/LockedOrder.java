package org.asaman.formats.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.asaman.formats.toml.TomlText;

/// Sorts a package's settings as asaman's lock lists them, wherever their order has no meaning.
///
/// Formatters sort arrays and tables, while build records and seals contain the settings in their
/// original order. This class only moves values, so a lock cannot add, drop or change one. Patches
/// and the values of one `config-settings` key always keep the user's order.
///
/// @param facts the lines of [PackageConfig#facts] that the lock has for the package
public record LockedOrder(List<String> facts) {
  public PackageConfig applyTo(PackageConfig config) {
    if (config.facts().equals(facts)) {
      return config;
    }
    String lines = "\n" + String.join("\n", facts) + "\n";
    String requires = ", " + value("build-requires") + ", ";
    WheelSettings wheel = config.wheel();
    return new PackageConfig(
        config.buildRequires().map(tools -> sorted(tools, requires, tool -> ", " + tool + ", ")),
        sorted(config.extraBuildRequires(), lines, tool -> "\nextra-build-requires " + tool + "\n"),
        config.environment(),
        config.configSettings(),
        config.patches(),
        overlap(config.sources())
            ? config.sources()
            : sorted(config.sources(), lines, source -> "\n" + source.fact() + "\n"),
        config.directory(),
        config.timeout(),
        config.network(),
        config.libraries().map(names -> sorted(names, value("libraries"), TomlText::string)),
        new WheelSettings(
            wheel.include(),
            wheel
                .systemLibraries()
                .map(names -> sorted(names, value("system-libraries"), TomlText::string)),
            wheel.buildTag(),
            wheel.imports(),
            wheel.autoBuildTag()),
        config.file());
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
