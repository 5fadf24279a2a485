package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.python.IniFile;
import org.asaman.formats.toml.TomlTableReader;

/// The commands and plug-ins of an `entry_points.txt`.
///
/// @param groups the target of each name, by group; without empty groups
public record EntryPoints(Map<String, Map<String, String>> groups) {

  /// Empty if parsers may disagree on it: with repeated names, continued lines or control
  /// characters.
  public static Optional<EntryPoints> parse(byte[] content) {
    String text = new String(content, UTF_8);
    List<String> lines =
        text.lines().filter(line -> !line.isBlank() && !line.strip().startsWith("#")).toList();
    if (IniFile.isAmbiguous(text)
        || lines.stream()
                .map(line -> line.length() - line.stripLeading().length())
                .distinct()
                .count()
            > 1) {
      return Optional.empty();
    }
    Map<String, Map<String, String>> groups = new TreeMap<>();
    Map<String, String> group = new TreeMap<>();
    for (String line : lines.stream().map(String::strip).toList()) {
      String[] parts = line.split("=", 2);
      if (line.matches("\\[[^\\[\\]=]+]")) {
        group = new TreeMap<>();
        if (groups.put(line.substring(1, line.length() - 1), group) != null) {
          return Optional.empty();
        }
      } else if (groups.isEmpty()
          || parts.length < 2
          || group.put(parts[0].strip(), target(parts[1])) != null) {
        return Optional.empty();
      }
    }
    groups.values().removeIf(Map::isEmpty);
    return Optional.of(new EntryPoints(groups));
  }

  /// Each entry point as `[group] name = target`.
  public List<String> lines() {
    return groups.entrySet().stream()
        .flatMap(group -> lines(group.getKey(), group.getValue()))
        .toList();
  }

  public static Stream<String> lines(String group, Map<String, String> entries) {
    return entries.entrySet().stream()
        .map(entry ->
            "[" + group + "] " + entry.getKey().strip() + " = " + target(entry.getValue()));
  }

  public static Stream<String> lines(TomlTableReader groups) {
    return groups.keys().stream().flatMap(group -> lines(group, groups.table(group).toStringMap()));
  }

  /// A line without the minor version of Python at the end of a command's name, as in `pip3.12`.
  public static String forAnyPython(String line) {
    return line.replaceFirst(
        "^(\\[(?:console|gui)_scripts] [^=]*[^=\\d.]3\\.)\\d{1,2}(?= = )", "$1\n");
  }

  /// Reads a text of the settings as loosely as setuptools does.
  public static Stream<String> lines(String text) {
    Stream.Builder<String> all = Stream.builder();
    String group = "";
    for (String line :
        text.lines().map(String::strip).filter(one -> !one.startsWith("#")).toList()) {
      String[] parts = line.split("=", 2);
      if (line.startsWith("[") && line.endsWith("]")) {
        group = line.substring(1, line.length() - 1).strip();
      } else if (parts.length == 2) {
        lines(group, Map.of(parts[0], parts[1].replaceFirst(" #.*", ""))).forEach(all);
      }
    }
    return all.build();
  }

  private static String target(String text) {
    return text.strip().replaceAll("\\s+", " ").replaceAll(" ?([:,\\[\\]]) ?", "$1");
  }
}
