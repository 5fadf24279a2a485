package org.asaman.formats.python;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An INI file such as `setup.cfg`, parsed as Python's `configparser` does.
///
/// @param sections the values by section and option name; names keep their case, as in setuptools
public record IniFile(Map<String, Map<String, String>> sections) {
  public static final IniFile EMPTY = new IniFile(Map.of());

  /// Matches control characters and unusual spaces. Python treats some of them as whitespace or
  /// line breaks, while Java does not.
  private static final Pattern AMBIGUOUS_CHAR_PATTERN =
      Pattern.compile("[\\p{Cc}\\p{Z}&&[^ \t\n]]");

  private static final Pattern INTERPOLATION_PATTERN = Pattern.compile("%\\(([\\w.-]+)\\)s");
  private static final int MAX_EXPANDED_LENGTH = 20_000;

  /// Returns true if the text contains characters that other INI parsers may interpret differently.
  public static boolean isAmbiguous(String text) {
    return AMBIGUOUS_CHAR_PATTERN.matcher(text.replace("\r\n", "\n")).find();
  }

  /// Parses an INI file, or returns empty if it is malformed.
  public static Optional<IniFile> parse(String text) {
    Map<String, Map<String, StringBuilder>> sections = new TreeMap<>();
    Map<String, StringBuilder> section = new TreeMap<>();
    StringBuilder value = new StringBuilder();
    int optionIndent = Integer.MAX_VALUE;
    for (String rawLine : text.lines().toList()) {
      String line = rawLine.strip();
      int indent = rawLine.length() - rawLine.stripLeading().length();
      String[] parts = line.split("[=:]", 2);
      if (line.isEmpty() || line.startsWith("#") || line.startsWith(";")) {
        continue;
      }
      if (indent > optionIndent) {
        value.append('\n').append(line);
      } else if (line.startsWith("[") && line.contains("]")) {
        section =
            sections.computeIfAbsent(
                line.substring(1, line.lastIndexOf(']')), _ -> new TreeMap<>());
        optionIndent = Integer.MAX_VALUE;
      } else if (parts.length < 2 || sections.isEmpty()) {
        return Optional.empty();
      } else {
        value = new StringBuilder(parts[1].strip());
        optionIndent = indent;
        if (section.put(parts[0].strip(), value) != null) {
          return Optional.empty();
        }
      }
    }
    Map<String, Map<String, String>> parsedSections = new TreeMap<>();
    sections.forEach((name, options) -> {
      Map<String, String> values = new TreeMap<>();
      options.forEach((option, lines) -> values.put(option, lines.toString()));
      parsedSections.put(name, values);
    });
    return Optional.of(new IniFile(parsedSections));
  }

  public Map<String, String> section(String name) {
    return sections.getOrDefault(name, Map.of());
  }

  /// Replaces each `%(name)s` in `value` with the value of that option in `section`.
  public String interpolate(String section, String value) {
    String text = value;
    for (int depth = 0; depth < 10 && text.length() < MAX_EXPANDED_LENGTH; depth++) {
      text =
          INTERPOLATION_PATTERN
              .matcher(text)
              .replaceAll(reference ->
                  Matcher.quoteReplacement(
                      Optional.ofNullable(section(section).get(reference.group(1)))
                          .filter(replacement -> replacement.length() < MAX_EXPANDED_LENGTH / 10)
                          .orElse(reference.group())));
    }
    return text.replace("%%", "%");
  }

  /// Returns an option's value, with `%(name)s` references expanded. For compatibility with all
  /// setuptools versions, option names ignore case and treat `-` as `_`.
  public Optional<String> option(String section, String name) {
    return section(section).entrySet().stream()
        .filter(option -> option.getKey().replace('-', '_').equalsIgnoreCase(name))
        .map(option -> interpolate(section, option.getValue()))
        .findFirst();
  }
}
