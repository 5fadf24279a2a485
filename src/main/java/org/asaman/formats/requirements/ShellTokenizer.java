package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.List;

/// Splits arguments as a POSIX shell does. Supports only quotes and backslash escapes, with no
/// expansion.
public final class ShellTokenizer {
  private static final char NO_QUOTE = 0;

  private ShellTokenizer() {}

  public static List<String> split(String text) {
    List<String> tokens = new ArrayList<>();
    StringBuilder token = new StringBuilder();
    boolean inToken = false;
    char quote = NO_QUOTE;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (quote == NO_QUOTE && " \t\r\n".indexOf(c) >= 0) {
        if (inToken) {
          tokens.add(token.toString());
          token.setLength(0);
        }
        inToken = false;
        continue;
      }
      inToken = true;
      if (c == '\\' && quote != '\'') {
        if (++i == text.length()) {
          throw new IllegalArgumentException("nothing follows the last backslash");
        }
        char escapedChar = text.charAt(i);
        boolean keepBackslash = quote == '"' && escapedChar != '"' && escapedChar != '\\';
        token.append(keepBackslash ? "\\" : "").append(escapedChar);
      } else if (quote == NO_QUOTE && (c == '\'' || c == '"')) {
        quote = c;
      } else if (c == quote) {
        quote = NO_QUOTE;
      } else {
        token.append(c);
      }
    }
    if (quote != NO_QUOTE) {
      throw new IllegalArgumentException("a closing quote is missing");
    }
    if (inToken) {
      tokens.add(token.toString());
    }
    return tokens;
  }
}
