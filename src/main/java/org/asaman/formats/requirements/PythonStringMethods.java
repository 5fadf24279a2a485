package org.asaman.formats.requirements;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/// Strips and splits strings as Python's `str` does. Python recognizes more whitespace and line
/// break characters than Java.
final class PythonStringMethods {
  /// The characters that `\s` matches in Python's `re`, for use inside a regex character class.
  static final String WHITESPACE_CHARS =
      "\\t-\\r\\x1c- \\x85\\xa0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000";

  private static final Pattern LINE_BREAK_PATTERN =
      Pattern.compile("\r\n|[\n-\r\\x1c-\\x1e\\x85\\u2028\\u2029]");

  private PythonStringMethods() {}

  static String strip(String text) {
    return strip(text, c -> Character.isWhitespace(c) || Character.isSpaceChar(c) || c == '\u0085');
  }

  static String strip(String text, IntPredicate shouldStrip) {
    int start = 0;
    int end = text.length();
    while (start < end && shouldStrip.test(text.charAt(start))) {
      start++;
    }
    while (end > start && shouldStrip.test(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  /// Splits text like Python's `str.splitlines()`, which also breaks at form feeds and Unicode
  /// separators. Drops trailing empty lines.
  static List<String> splitLines(String text) {
    return List.of(LINE_BREAK_PATTERN.split(text));
  }
}
