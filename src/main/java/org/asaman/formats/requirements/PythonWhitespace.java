package org.asaman.formats.requirements;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/// What Python's `str` takes for white space and for the end of a line, which is more than Java
/// does.
final class PythonWhitespace {
  /// The inside of a regular expression's character class: `\s` of Python's `re` for text.
  static final String SPACE =
      "\\t-\\r\\x1c- \\x85\\xa0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000";

  private static final Pattern LINE_END =
      Pattern.compile("\r\n|[\n-\r\\x1c-\\x1e\\x85\\u2028\\u2029]");

  private PythonWhitespace() {}

  static String strip(String text) {
    return strip(text, c -> Character.isWhitespace(c) || Character.isSpaceChar(c) || c == '\u0085');
  }

  static String strip(String text, IntPredicate unwanted) {
    int start = 0;
    int end = text.length();
    while (start < end && unwanted.test(text.charAt(start))) {
      start++;
    }
    while (end > start && unwanted.test(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  /// `str.splitlines()`: form feeds and Unicode's separators end a line too. Empty lines at the end
  /// are left out.
  static List<String> lines(String text) {
    return List.of(LINE_END.split(text));
  }
}
