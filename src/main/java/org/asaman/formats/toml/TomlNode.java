package org.asaman.formats.toml;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.tomlj.TomlArray;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;

/// A parsed TOML value, with the position of its key or array element. Unlike the objects of tomlj,
/// it has a binary form, which [ParsedTomlCache] stores.
///
/// @param value a [Table], an [Array], or a scalar such as a `String` or a `Long`
record TomlNode(Object value, int line, int column) {
  static final TomlNode EMPTY_DOCUMENT = new TomlNode(new Table(Map.of()), 1, 1);

  private static final Comparator<TomlNode> FILE_ORDER =
      Comparator.comparingInt(TomlNode::line).thenComparingInt(TomlNode::column);

  /// @param entries the values by their keys, in file order
  record Table(Map<String, TomlNode> entries) {}

  record Array(List<TomlNode> elements) {}

  /// Converts a document that tomlj has parsed.
  ///
  /// @param originalLine maps a line number in the parsed text to that in the user's file
  static TomlNode ofDocument(TomlTable document, IntUnaryOperator originalLine) {
    return convert(document, TomlPosition.positionAt(1, 1), originalLine);
  }

  private static TomlNode convert(
      Object value, TomlPosition position, IntUnaryOperator originalLine) {
    Object converted = value;
    if (value instanceof TomlTable table) {
      List<Map.Entry<String, TomlNode>> entries = new ArrayList<>();
      // tomlj's `entrySet` takes quadratic time for keys with equal hash codes.
      for (String key : table.keySet()) {
        List<String> path = List.of(key);
        TomlPosition start = orElse(table.inputPositionOf(path), position);
        entries.add(
            Map.entry(key, convert(Objects.requireNonNull(table.get(path)), start, originalLine)));
      }
      entries.sort(Map.Entry.comparingByValue(FILE_ORDER));
      Map<String, TomlNode> byKey = new LinkedHashMap<>();
      entries.forEach(entry -> byKey.put(entry.getKey(), entry.getValue()));
      converted = new Table(byKey);
    } else if (value instanceof TomlArray array) {
      List<TomlNode> elements = new ArrayList<>();
      for (int i = 0; i < array.size(); i++) {
        elements.add(
            convert(array.get(i), orElse(array.inputPositionOf(i), position), originalLine));
      }
      converted = new Array(elements);
    }
    return new TomlNode(converted, originalLine.applyAsInt(position.line()), position.column());
  }

  private static TomlPosition orElse(@Nullable TomlPosition position, TomlPosition parent) {
    return Objects.requireNonNullElse(position, parent);
  }

  /// Converts the value to maps, lists and scalars.
  Object toJava() {
    return switch (value) {
      case Table(Map<String, TomlNode> entries) -> {
        Map<String, Object> values = new TreeMap<>();
        entries.forEach((key, node) -> values.put(key, node.toJava()));
        yield values;
      }
      case Array(List<TomlNode> elements) -> elements.stream().map(TomlNode::toJava).toList();
      default -> value;
    };
  }

  /// Writes the binary form: the position, the name of the value's class, and the value.
  void write(DataOutputStream out) throws IOException {
    out.writeInt(line);
    out.writeInt(column);
    writeText(value.getClass().getSimpleName(), out);
    switch (value) {
      case Table(Map<String, TomlNode> entries) -> {
        out.writeInt(entries.size());
        for (Map.Entry<String, TomlNode> entry : entries.entrySet()) {
          writeText(entry.getKey(), out);
          entry.getValue().write(out);
        }
      }
      case Array(List<TomlNode> elements) -> {
        out.writeInt(elements.size());
        for (TomlNode element : elements) {
          element.write(out);
        }
      }
      default -> writeText(value.toString(), out);
    }
  }

  private static void writeText(String text, DataOutputStream out) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /// Reads what [#write] has written.
  static TomlNode read(ByteBuffer in) {
    int line = in.getInt();
    int column = in.getInt();
    String type = readText(in);
    Object value =
        switch (type) {
          case "Table" -> {
            Map<String, TomlNode> entries = new LinkedHashMap<>();
            for (int left = in.getInt(); left > 0; left--) {
              entries.put(readText(in), read(in));
            }
            yield new Table(entries);
          }
          case "Array" -> {
            List<TomlNode> elements = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
              elements.add(read(in));
            }
            yield new Array(elements);
          }
          case "String" -> readText(in);
          case "Long" -> Long.valueOf(readText(in));
          case "Double" -> Double.valueOf(readText(in));
          case "Boolean" -> Boolean.valueOf(readText(in));
          case "OffsetDateTime" -> OffsetDateTime.parse(readText(in));
          case "LocalDateTime" -> LocalDateTime.parse(readText(in));
          case "LocalDate" -> LocalDate.parse(readText(in));
          case "LocalTime" -> LocalTime.parse(readText(in));
          default -> throw new IllegalStateException("unknown TOML type " + type);
        };
    return new TomlNode(value, line, column);
  }

  private static String readText(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return new String(bytes, UTF_8);
  }
}
