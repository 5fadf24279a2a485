package org.asaman.formats.wheel;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Reads and writes the CSV dialect of RECORD: fields are quoted only if needed, and embedded
/// quotes are doubled.
///
/// The parser rejects input that CSV readers disagree on: a quote in an unquoted field, text after
/// a closing quote, and an unclosed quote.
final class WheelRecordCsv {
  private static final String QUOTED_FIELD_REGEX = "\"(?<quoted>[^\"]*+(?:\"\"[^\"]*+)*+)\"";
  private static final Pattern FIELD_PATTERN =
      Pattern.compile(
          "\\G(?:" + QUOTED_FIELD_REGEX + "|(?<plain>[^\",\r\n]*+))(?<end>,|\r?\n|\\z)");

  private WheelRecordCsv() {}

  /// Splits CSV text into lines of fields.
  ///
  /// @throws IllegalArgumentException if the text is malformed or has more than `maxLines` lines
  static List<List<String>> parse(String text, int maxLines) {
    List<List<String>> lines = new ArrayList<>();
    List<String> fields = new ArrayList<>();
    Matcher matcher = FIELD_PATTERN.matcher(text);
    for (int offset = 0; offset < text.length() || !fields.isEmpty(); offset = matcher.end()) {
      int line = lines.size() + 1;
      if (line > maxLines) {
        throw new IllegalArgumentException("has more than " + maxLines + " lines");
      }
      if (!matcher.find(offset)) {
        throw new IllegalArgumentException(
            "line " + line + ": " + describeSyntaxError(text.substring(offset)));
      }
      String quotedValue = matcher.group("quoted");
      fields.add(quotedValue == null ? matcher.group("plain") : quotedValue.replace("\"\"", "\""));
      if (!matcher.group("end").equals(",")) {
        lines.add(fields);
        fields = new ArrayList<>();
      }
    }
    return lines;
  }

  /// Explains why `text` does not start with a valid field.
  private static String describeSyntaxError(String text) {
    if (text.startsWith("\"") && !text.matches("(?s)" + QUOTED_FIELD_REGEX + ".*")) {
      return "a quote that is never closed";
    }
    return text.matches("(?s)[^\",\r\n]++\".*")
        ? "a quote within an unquoted field"
        : "text after a closing quote, or a bare carriage return";
  }

  /// Formats a line as Python's `csv` module does, with a trailing newline.
  static String formatLine(List<String> fields) {
    return fields.stream()
        .map(WheelRecordCsv::quoteIfNeeded)
        .collect(Collectors.joining(",", "", "\n"));
  }

  private static String quoteIfNeeded(String field) {
    boolean isPlain =
        field.indexOf(',') < 0
            && field.indexOf('"') < 0
            && field.indexOf('\r') < 0
            && field.indexOf('\n') < 0;
    return isPlain ? field : '"' + field.replace("\"", "\"\"") + '"';
  }
}
