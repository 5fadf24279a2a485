package org.asaman.formats.toml;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.problem.PrintableText;
import org.asaman.formats.requirements.Hash;
import org.tomlj.Toml;

/// Values as TOML text.
public final class TomlLiterals {
  private static final Pattern BARE = Pattern.compile("[A-Za-z0-9_-]+");

  private TomlLiterals() {}

  /// What a value says of itself, as a basic string on one line.
  public static String string(Object value) {
    StringBuilder text = new StringBuilder("\"");
    value
        .toString()
        .codePoints()
        .mapToObj(Character::toString)
        .forEach(c -> text.append(c.charAt(0) < 0x80 ? Toml.tomlEscape(c) : c));
    return text.append('"').toString();
  }

  /// The same with every character escaped that a reviewer could not see.
  public static String visible(String value) {
    return string(value)
        .codePoints()
        .mapToObj(c ->
            PrintableText.of(Character.toString(c)).equals(Character.toString(c))
                ? Character.toString(c)
                : "\\U%08x".formatted(c))
        .collect(Collectors.joining());
  }

  public static String key(String key) {
    return BARE.matcher(key).matches() ? key : string(key);
  }

  /// Strings on one line.
  public static String array(Collection<?> values) {
    return values.stream().map(TomlLiterals::string).collect(Collectors.joining(", ", "[", "]"));
  }

  /// Elements that are TOML text already, each on a line of its own: adding one changes one line.
  public static String lines(List<String> elements) {
    return elements.isEmpty()
        ? "[]"
        : elements.stream()
            .map(e -> "    " + e + ",\n")
            .collect(Collectors.joining("", "[\n", "]"));
  }

  /// An inline table of values that are TOML text already, in the order of the map.
  public static String inline(Map<String, String> values) {
    return values.entrySet().stream()
        .map(e -> key(e.getKey()) + " = " + e.getValue())
        .collect(Collectors.joining(", ", "{ ", " }"));
  }

  /// Hashes as PEP 751 has them: `{ sha256 = "…" }`.
  public static String hashes(Collection<Hash> hashes) {
    Map<String, String> values = new TreeMap<>();
    hashes.stream().sorted().forEach(h -> values.putIfAbsent(h.algorithm(), string(h.hex())));
    return inline(values);
  }
}
