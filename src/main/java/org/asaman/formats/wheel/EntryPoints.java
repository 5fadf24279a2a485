package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.python.IniFile;
import org.asaman.formats.toml.TomlTableReader;

/// The scripts and plugins declared in an `entry_points.txt`.
///
/// @param groups maps each non-empty group to the names and targets of its entry points
public record EntryPoints(Map<String, Map<String, String>> groups) {

  /// Parses the file strictly. Returns empty if parsers may disagree on it, as with duplicate
  /// names, continuation lines or control characters.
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
          || group.put(parts[0].strip(), normalizeTarget(parts[1])) != null) {
        return Optional.empty();
      }
    }
    groups.values().removeIf(Map::isEmpty);
    return Optional.of(new EntryPoints(groups));
  }

  /// Returns each entry point as `[group] name = target`.
  public List<String> lines() {
    return groups.entrySet().stream()
        .flatMap(group -> toLines(group.getKey(), group.getValue()))
        .toList();
  }

  public static Stream<String> toLines(String group, Map<String, String> entries) {
    return entries.entrySet().stream()
        .map(entry ->
            "[%s] %s = %s"
                .formatted(group, entry.getKey().strip(), normalizeTarget(entry.getValue())));
  }

  public static Stream<String> toLines(TomlTableReader groups) {
    return groups.keys().stream()
        .flatMap(group -> toLines(group, groups.table(group).toStringMap()));
  }

  /// Replaces the Python minor version in a script name with a placeholder, so that `pip3.12` and
  /// `pip3.13` compare equal. The placeholder is a newline, which no real script name contains.
  public static String maskPythonMinorVersion(String line) {
    return line.replaceFirst(
        "^(\\[(?:console|gui)_scripts] [^=]*[^=\\d.]3\\.)\\d{1,2}(?= = )", "$1\n");
  }

  /// Parses INI-style entry points as leniently as setuptools does, and returns each as `[group]
  /// name = target`.
  public static Stream<String> parseLeniently(String text) {
    Stream.Builder<String> entryPoints = Stream.builder();
    String group = "";
    for (String line :
        text.lines()
            .map(String::strip)
            .filter(strippedLine -> !strippedLine.startsWith("#"))
            .toList()) {
      String[] parts = line.split("=", 2);
      if (line.startsWith("[") && line.endsWith("]")) {
        group = line.substring(1, line.length() - 1).strip();
      } else if (parts.length == 2) {
        toLines(group, Map.of(parts[0], parts[1].replaceFirst(" #.*", ""))).forEach(entryPoints);
      }
    }
    return entryPoints.build();
  }

  private static String normalizeTarget(String text) {
    return text.strip().replaceAll("\\s+", " ").replaceAll(" ?([:,\\[\\]]) ?", "$1");
  }
}
