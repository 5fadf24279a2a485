package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.List;

/// Splits text into words as a POSIX shell does: quotes and backslashes, nothing else.
public final class ShellTokenizer {
  private static final char NONE = 0;

  private ShellTokenizer() {}

  static List<String> split(String text) {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    boolean inWord = false;
    char quote = NONE;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (quote == NONE && " \t\r\n".indexOf(c) >= 0) {
        if (inWord) {
          words.add(word.toString());
          word.setLength(0);
        }
        inWord = false;
        continue;
      }
      inWord = true;
      if (c == '\\' && quote != '\'') {
        if (++i == text.length()) {
          throw new IllegalArgumentException("nothing follows the last backslash");
        }
        char escaped = text.charAt(i);
        boolean kept = quote == '"' && escaped != '"' && escaped != '\\';
        word.append(kept ? "\\" : "").append(escaped);
      } else if (quote == NONE && (c == '\'' || c == '"')) {
        quote = c;
      } else if (c == quote) {
        quote = NONE;
      } else {
        word.append(c);
      }
    }
    if (quote != NONE) {
      throw new IllegalArgumentException("a quotation is not closed");
    }
    if (inWord) {
      words.add(word.toString());
    }
    return words;
  }

  /// A word as a user would type it.
  public static String quote(Object word) {
    String text = word.toString();
    return text.matches("[\\w./:=+@%-]+") ? text : inQuotes(text);
  }

  public static String inQuotes(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
