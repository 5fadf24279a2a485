package org.asaman.formats.toml;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A fast syntax check for "plain" TOML: the simple subset that tools write into lock files. It
/// runs in linear time, unlike tomlj. A statement that it accepts is valid syntax, but one that it
/// rejects may be valid too.
final class PlainTomlScanner {
  private static final int MAX_DEPTH = 16;
  private static final String CONTROL = "\\x00-\\x08\\x0a-\\x1f\\x7f\\p{Cs}";
  private static final String ESCAPE = "\\\\(?:[\"\\\\btnfr]|u\\p{XDigit}{4})";
  private static final String STRING =
      "\"(?:[^\"\\\\%1$s]++|%2$s)*+\"|'[^'%1$s]*+'".formatted(CONTROL, ESCAPE);
  private static final String MULTI_LINE_STRING =
      "\"{3}(?:[^\"\\\\%1$s]++|%2$s|\r?\n|\"(?!\"\"))*+\"{3}|'{3}(?:[^'%1$s]++|\r?\n|'(?!''))*+'{3}"
          .formatted(CONTROL, ESCAPE);
  private static final String DATE_TIME =
      "\\d{4}-\\d\\d-\\d\\d(?:T\\d\\d:\\d\\d:\\d\\d(?:\\.\\d++)?+(?:Z|[+-]\\d\\d:\\d\\d)?+)?+";
  private static final String KEY = "(?:[\\w-]++|%1$s)(?:\\.(?:[\\w-]++|%1$s))*+".formatted(STRING);
  private static final String SPACE_AND_COMMENT = "[ \t]*+(?:#[^" + CONTROL + "]*+)?+";

  private static final Pattern HEADER_PATTERN =
      Pattern.compile("[ \t]*+(?:\\[\\[%1$s]]|\\[%1$s])".formatted(KEY));
  private static final Pattern ASSIGNMENT_PATTERN =
      Pattern.compile("[ \t]*+" + KEY + "[ \t]*+=[ \t]*+");
  private static final Pattern SCALAR_PATTERN =
      Pattern.compile(
          String.join("|", MULTI_LINE_STRING, STRING, DATE_TIME, "true|false|0|-?[1-9]\\d*+"));
  private static final Pattern LINE_END_PATTERN =
      Pattern.compile(SPACE_AND_COMMENT + "(?:\r?\n|\\z)");
  private static final Pattern SPACE_PATTERN = Pattern.compile("[ \t]*+");
  private static final Pattern BLANK_LINES_PATTERN =
      Pattern.compile("(?:" + SPACE_AND_COMMENT + "\r?\n)*+[ \t]*+");

  private final String text;
  private final Matcher matcher;
  private int position;

  private PlainTomlScanner(String text) {
    this.text = text;
    this.matcher = SPACE_PATTERN.matcher(text);
  }

  /// Returns true if this scanner accepts every statement in `text`.
  static boolean isPlain(String text) {
    PlainTomlScanner scanner = new PlainTomlScanner(text);
    while (scanner.position < text.length()) {
      if (!scanner.skipStatement()) {
        return false;
      }
    }
    return true;
  }

  /// Returns only the statements that this scanner accepts. Line numbers are not preserved.
  static String keepPlainStatements(String text) {
    PlainTomlScanner scanner = new PlainTomlScanner(text);
    StringBuilder statements = new StringBuilder();
    while (scanner.position < text.length()) {
      int start = scanner.position;
      if (scanner.skipStatement()) {
        statements.append(text, start, scanner.position);
      } else {
        // Resume at the line where scanning failed, because after an unclosed array that line may
        // start the next statement. Always advance by at least one line.
        int nextLine = text.indexOf('\n', start) + 1;
        int errorLine = text.lastIndexOf('\n', scanner.position - 1) + 1;
        scanner.position = nextLine == 0 ? text.length() : Math.max(nextLine, errorLine);
      }
    }
    return statements.toString();
  }

  private boolean skipStatement() {
    return skip(ASSIGNMENT_PATTERN)
        ? skipValue(0) && skip(LINE_END_PATTERN)
        : skip(LINE_END_PATTERN) || (skip(HEADER_PATTERN) && skip(LINE_END_PATTERN));
  }

  private boolean skipValue(int depth) {
    if (depth > MAX_DEPTH) {
      return false;
    }
    return skip('[') ? skipArray(depth) : skip('{') ? skipInlineTable(depth) : skip(SCALAR_PATTERN);
  }

  private boolean skipArray(int depth) {
    do {
      if (skip(BLANK_LINES_PATTERN) && skip(']')) {
        return true;
      }
      if (!skipValue(depth + 1)) {
        return false;
      }
    } while (skip(SPACE_PATTERN) && skip(','));
    return skip(BLANK_LINES_PATTERN) && skip(']');
  }

  private boolean skipInlineTable(int depth) {
    if (skip(SPACE_PATTERN) && skip('}')) {
      return true;
    }
    do {
      if (!skip(ASSIGNMENT_PATTERN) || !skipValue(depth + 1)) {
        return false;
      }
    } while (skip(SPACE_PATTERN) && skip(','));
    return skip('}');
  }

  private boolean skip(char expected) {
    boolean isNext = position < text.length() && text.charAt(position) == expected;
    position += isNext ? 1 : 0;
    return isNext;
  }

  private boolean skip(Pattern pattern) {
    boolean isNext = matcher.usePattern(pattern).region(position, text.length()).lookingAt();
    position = isNext ? matcher.end() : position;
    return isNext;
  }
}
