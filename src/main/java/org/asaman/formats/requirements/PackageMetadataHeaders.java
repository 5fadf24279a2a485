package org.asaman.formats.requirements;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The header fields of a `METADATA`, `PKG-INFO` or `WHEEL` file, split as Python's email parser
/// does.
///
/// The headers end at the first line that is neither `Name: value` nor an indented continuation
/// line. The body after them is ignored.
public record PackageMetadataHeaders(List<Field> fields) {

  /// A header field. A multi-line value keeps its line breaks.
  public record Field(String name, String value) {}

  private static final Pattern FIELD_PATTERN =
      Pattern.compile("([!-9;-~]+):([^\n]*+(?:\n[ \t][^\n]*+)*+)(?:\n|\\z)");

  /// Parses the headers as UTF-8, replacing invalid bytes with U+FFFD. This is safe, because a name
  /// or version with that character fails validation later.
  public static PackageMetadataHeaders parse(byte[] content) {
    String text =
        new String(content, StandardCharsets.UTF_8).replace("\r\n", "\n").replace('\r', '\n');
    List<Field> fields = new ArrayList<>();
    Matcher matcher = FIELD_PATTERN.matcher(text);
    for (int position = 0;
        matcher.region(position, text.length()).lookingAt();
        position = matcher.end()) {
      fields.add(new Field(matcher.group(1), matcher.group(2)));
    }
    return new PackageMetadataHeaders(List.copyOf(fields));
  }

  /// Returns the trimmed values of all fields with this case-insensitive name, in file order.
  public List<String> values(String name) {
    return fields.stream()
        .filter(field -> field.name().equalsIgnoreCase(name))
        .map(field -> field.value().strip())
        .toList();
  }

  /// Returns the value of a single-use field, or empty if it is absent. Throws if the field is
  /// repeated.
  public Optional<String> optionalValue(String name) {
    List<String> values = values(name);
    if (values.size() > 1) {
      throw new IllegalArgumentException(
          "the field " + name + " stands there " + values.size() + " times");
    }
    return values.stream().findFirst();
  }

  public String requiredValue(String name) {
    return optionalValue(name)
        .orElseThrow(() -> new IllegalArgumentException("the field " + name + " is missing"));
  }
}
