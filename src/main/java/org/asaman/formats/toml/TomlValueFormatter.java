package org.asaman.formats.toml;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.requirements.Hash;
import org.tomlj.Toml;

/// Formats values as TOML literals.
public final class TomlValueFormatter {
  private static final Pattern BARE_KEY_PATTERN = Pattern.compile("[A-Za-z0-9_-]+");

  private TomlValueFormatter() {}

  /// Formats a boolean, number, collection or map on one line. Any other value becomes a string.
  public static String value(Object value) {
    return switch (value) {
      case Boolean _, Number _ -> value.toString();
      case Collection<?> elements ->
          elements.stream()
              .map(TomlValueFormatter::value)
              .collect(Collectors.joining(", ", "[", "]"));
      case Map<?, ?> table -> {
        Map<String, String> entries = new TreeMap<>();
        table.forEach((key, entry) -> entries.put(key.toString(), value(entry)));
        yield inlineTable(entries);
      }
      default -> printableString(value.toString());
    };
  }

  /// Formats `value.toString()` as a single-line TOML basic string.
  public static String string(Object value) {
    StringBuilder text = new StringBuilder("\"");
    value
        .toString()
        .codePoints()
        .mapToObj(Character::toString)
        .forEach(c -> text.append(c.charAt(0) < 0x80 ? Toml.tomlEscape(c) : c));
    return text.append('"').toString();
  }

  /// Like [#string], but also escapes invisible characters, so that nothing is hidden from someone
  /// reviewing the file.
  public static String printableString(String value) {
    return string(value)
        .codePoints()
        .mapToObj(c ->
            DisplayTextSanitizer.escape(Character.toString(c)).equals(Character.toString(c))
                ? Character.toString(c)
                : "\\U%08x".formatted(c))
        .collect(Collectors.joining());
  }

  public static String key(String key) {
    return BARE_KEY_PATTERN.matcher(key).matches() ? key : string(key);
  }

  /// Formats the values as a single-line array of strings.
  public static String array(Collection<?> values) {
    return values.stream()
        .map(TomlValueFormatter::string)
        .collect(Collectors.joining(", ", "[", "]"));
  }

  /// Formats an array with one element per line, so that adding an element gives a one-line diff.
  /// The elements must already be TOML literals.
  public static String multilineArray(List<String> elements) {
    return elements.isEmpty()
        ? "[]"
        : elements.stream()
            .map(element -> "    " + element + ",\n")
            .collect(Collectors.joining("", "[\n", "]"));
  }

  /// Formats an inline table in the map's iteration order. The values must already be TOML
  /// literals.
  public static String inlineTable(Map<String, String> values) {
    return values.entrySet().stream()
        .map(entry -> key(entry.getKey()) + " = " + entry.getValue())
        .collect(Collectors.joining(", ", "{ ", " }"));
  }

  /// Formats hashes as a PEP 751 table: `{ sha256 = "…" }`.
  public static String hashes(Collection<Hash> hashes) {
    Map<String, String> values = new TreeMap<>();
    hashes.stream()
        .sorted()
        .forEach(hash -> values.putIfAbsent(hash.algorithm(), string(hash.hex())));
    return inlineTable(values);
  }
}
