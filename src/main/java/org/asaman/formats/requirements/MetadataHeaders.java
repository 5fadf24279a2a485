package org.asaman.formats.requirements;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The header fields of core metadata (METADATA, PKG-INFO) and WHEEL, as Python's email parser
/// splits them.
///
/// The block ends at the first line that is neither `Name: value` nor the indented continuation of
/// one; what follows is the body and of no interest here.
public record MetadataHeaders(List<Field> fields) {

  /// One field; the value keeps the line ends of its continuation lines.
  public record Field(String name, String value) {}

  private static final Pattern FIELD =
      Pattern.compile("([!-9;-~]+):([^\n]*+(?:\n[ \t][^\n]*+)*+)(?:\n|\\z)");

  /// Reads UTF-8; bytes that are none become replacement characters, which no name or version
  /// holds.
  public static MetadataHeaders parse(byte[] content) {
    String text =
        new String(content, StandardCharsets.UTF_8).replace("\r\n", "\n").replace('\r', '\n');
    List<Field> fields = new ArrayList<>();
    Matcher field = FIELD.matcher(text);
    for (int at = 0; field.region(at, text.length()).lookingAt(); at = field.end()) {
      fields.add(new Field(field.group(1), field.group(2)));
    }
    return new MetadataHeaders(List.copyOf(fields));
  }

  /// The values of every field of that name, in order, without the white space around them.
  public List<String> all(String name) {
    return fields.stream()
        .filter(field -> field.name().equalsIgnoreCase(name))
        .map(field -> field.value().strip())
        .toList();
  }

  /// The value of a field that may stand there once at most.
  public Optional<String> single(String name) {
    List<String> values = all(name);
    if (values.size() > 1) {
      throw new IllegalArgumentException(
          "the field " + name + " stands there " + values.size() + " times");
    }
    return values.stream().findFirst();
  }

  public String required(String name) {
    return single(name)
        .orElseThrow(() -> new IllegalArgumentException("the field " + name + " is missing"));
  }
}
