package org.asaman.formats.python;

import java.text.ParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An INI file such as `setup.cfg` or `pip.conf`, parsed as Python's `configparser` does.
///
/// @param sections the values by section and option name, in file order; names keep their case, as
///   in setuptools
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
    try {
      return Optional.of(parseOrThrow(text));
    } catch (ParseException _) {
      return Optional.empty();
    }
  }

  /// Parses an INI file. A line with deeper indentation continues the previous value.
  ///
  /// @throws ParseException whose offset is the number of the invalid line. The message leaves out
  ///   the line's text, which may contain a password
  public static IniFile parseOrThrow(String text) throws ParseException {
    Map<String, Map<String, StringBuilder>> sections = new LinkedHashMap<>();
    Map<String, StringBuilder> section = new LinkedHashMap<>();
    StringBuilder value = new StringBuilder();
    int optionIndent = Integer.MAX_VALUE;
    int lineNumber = 0;
    for (String rawLine : text.lines().toList()) {
      lineNumber++;
      String line = rawLine.strip();
      int indent = rawLine.length() - rawLine.stripLeading().length();
      String[] parts = line.split("[=:]", 2);
      if (line.isEmpty() || line.startsWith("#") || line.startsWith(";")) {
        continue;
      }
      if (indent > optionIndent) {
        value.append('\n').append(line);
      } else if (line.startsWith("[") && line.lastIndexOf(']') > 1) {
        section =
            sections.computeIfAbsent(
                line.substring(1, line.lastIndexOf(']')), _ -> new LinkedHashMap<>());
        optionIndent = Integer.MAX_VALUE;
      } else if (parts.length < 2 || parts[0].isEmpty() || sections.isEmpty()) {
        throw new ParseException(
            "invalid line, expected a `[section]` or a `key = value` inside one", lineNumber);
      } else {
        value = new StringBuilder(parts[1].strip());
        optionIndent = indent;
        if (section.put(parts[0].strip(), value) != null) {
          throw new ParseException("the section already has this key", lineNumber);
        }
      }
    }
    Map<String, Map<String, String>> parsedSections = new LinkedHashMap<>();
    sections.forEach((name, options) -> {
      Map<String, String> values = new LinkedHashMap<>();
      options.forEach((option, lines) -> values.put(option, lines.toString()));
      parsedSections.put(name, values);
    });
    return new IniFile(parsedSections);
  }

  /// Returns a section's values, sorted by option name.
  public Map<String, String> section(String name) {
    return new TreeMap<>(sections.getOrDefault(name, Map.of()));
  }

  /// Replaces each `%(name)s` in `value` with the value of that option in `section`.
  public String interpolate(String section, String value) {
    Map<String, String> values = sections.getOrDefault(section, Map.of());
    String text = value;
    for (int depth = 0; depth < 10 && text.length() < MAX_EXPANDED_LENGTH; depth++) {
      text =
          INTERPOLATION_PATTERN
              .matcher(text)
              .replaceAll(reference ->
                  Matcher.quoteReplacement(
                      Optional.ofNullable(values.get(reference.group(1)))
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
