package org.asaman.formats.wheel;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Comma-separated values as RECORD holds them: quotes where needed, quotes doubled inside quotes.
///
/// Reading takes only what every reader takes the same way: a quote within an unquoted field, text
/// after a closing quote and an open quote at the end are refused.
final class RecordCsv {
  private static final String QUOTED = "\"(?<quoted>[^\"]*+(?:\"\"[^\"]*+)*+)\"";
  private static final Pattern FIELD =
      Pattern.compile("\\G(?:" + QUOTED + "|(?<plain>[^\",\r\n]*+))(?<end>,|\r?\n|\\z)");

  private RecordCsv() {}

  /// @throws IllegalArgumentException if there are more than `most`
  static List<List<String>> rows(String text, int most) {
    List<List<String>> rows = new ArrayList<>();
    List<String> fields = new ArrayList<>();
    Matcher field = FIELD.matcher(text);
    for (int at = 0; at < text.length() || !fields.isEmpty(); at = field.end()) {
      int line = rows.size() + 1;
      if (line > most) {
        throw new IllegalArgumentException("has more than " + most + " lines");
      }
      if (!field.find(at)) {
        throw new IllegalArgumentException("line " + line + ": " + mistake(text.substring(at)));
      }
      String quoted = field.group("quoted");
      fields.add(quoted == null ? field.group("plain") : quoted.replace("\"\"", "\""));
      if (!field.group("end").equals(",")) {
        rows.add(fields);
        fields = new ArrayList<>();
      }
    }
    return rows;
  }

  /// Why no field stands at the start of a text.
  private static String mistake(String text) {
    if (text.startsWith("\"") && !text.matches("(?s)" + QUOTED + ".*")) {
      return "a quote that is never closed";
    }
    return text.matches("(?s)[^\",\r\n]++\".*")
        ? "a quote within an unquoted field"
        : "text after a closing quote, or a bare carriage return";
  }

  /// One row with its line end, as Python's `csv` writes it.
  static String row(List<String> fields) {
    return fields.stream().map(RecordCsv::quoted).collect(Collectors.joining(",", "", "\n"));
  }

  private static String quoted(String field) {
    boolean plain =
        field.indexOf(',') < 0
            && field.indexOf('"') < 0
            && field.indexOf('\r') < 0
            && field.indexOf('\n') < 0;
    return plain ? field : '"' + field.replace("\"", "\"\"") + '"';
  }
}
