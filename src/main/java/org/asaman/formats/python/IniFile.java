package org.asaman.formats.python;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A file such as `setup.cfg`, as Python's configparser reads it.
///
/// @param sections the value of each option; names keep their case, as in setuptools
public record IniFile(Map<String, Map<String, String>> sections) {
  public static final IniFile EMPTY = new IniFile(Map.of());

  /// Python strips or splits at some of these, and Java does not.
  private static final Pattern AMBIGUOUS = Pattern.compile("[\\p{Cc}\\p{Z}&&[^ \t\n]]");

  private static final Pattern REFERENCE = Pattern.compile("%\\(([\\w.-]+)\\)s");
  private static final int MOST_EXPANDED = 20_000;

  /// Whether other parsers may read the text differently.
  public static boolean isAmbiguous(String text) {
    return AMBIGUOUS.matcher(text.replace("\r\n", "\n")).find();
  }

  /// Empty if the file is malformed.
  public static Optional<IniFile> parse(String text) {
    Map<String, Map<String, StringBuilder>> sections = new TreeMap<>();
    Map<String, StringBuilder> section = new TreeMap<>();
    StringBuilder value = new StringBuilder();
    int depth = Integer.MAX_VALUE;
    for (String raw : text.lines().toList()) {
      String line = raw.strip();
      int indent = raw.length() - raw.stripLeading().length();
      String[] parts = line.split("[=:]", 2);
      if (line.isEmpty() || line.startsWith("#") || line.startsWith(";")) {
        continue;
      }
      if (indent > depth) {
        value.append('\n').append(line);
      } else if (line.startsWith("[") && line.contains("]")) {
        section =
            sections.computeIfAbsent(
                line.substring(1, line.lastIndexOf(']')), _ -> new TreeMap<>());
        depth = Integer.MAX_VALUE;
      } else if (parts.length < 2 || sections.isEmpty()) {
        return Optional.empty();
      } else {
        value = new StringBuilder(parts[1].strip());
        depth = indent;
        if (section.put(parts[0].strip(), value) != null) {
          return Optional.empty();
        }
      }
    }
    Map<String, Map<String, String>> texts = new TreeMap<>();
    sections.forEach((name, options) -> {
      Map<String, String> own = new TreeMap<>();
      options.forEach((option, lines) -> own.put(option, lines.toString()));
      texts.put(name, own);
    });
    return Optional.of(new IniFile(texts));
  }

  public Map<String, String> section(String name) {
    return sections.getOrDefault(name, Map.of());
  }

  /// A value with each `%(name)s` replaced by that option of the section.
  public String expand(String section, String value) {
    String text = value;
    for (int depth = 0; depth < 10 && text.length() < MOST_EXPANDED; depth++) {
      text =
          REFERENCE
              .matcher(text)
              .replaceAll(name ->
                  Matcher.quoteReplacement(
                      Optional.ofNullable(section(section).get(name.group(1)))
                          .filter(other -> other.length() < MOST_EXPANDED / 10)
                          .orElse(name.group())));
    }
    return text.replace("%%", "%");
  }

  /// setuptools takes `-` for `_` in the name of an option, and once ignored its case.
  public Optional<String> option(String section, String name) {
    return section(section).entrySet().stream()
        .filter(option -> option.getKey().replace('-', '_').equalsIgnoreCase(name))
        .map(option -> expand(section, option.getValue()))
        .findFirst();
  }
}
