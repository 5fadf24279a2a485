package org.asaman.proof.check.source;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Splits Python source into strings, names and signs. Comments are dropped.
final class PythonTokens {
  private static final Pattern TOKEN =
      Pattern.compile(
          "#[^\r\n]*+|(?s:\"{3}.*?\"{3}|'{3}.*?'{3})|\"(?:[^\"\\\\\r\n]++|\\\\.)*+\"|'(?:[^'\\\\\r\n]++|\\\\.)*+'|\\w++|\\\\\n|[^ \t]");

  private PythonTokens() {}

  static List<String> of(String source) {
    return TOKEN
        .matcher(source.replace("\r\n", "\n"))
        .results()
        .map(MatchResult::group)
        .filter(token -> !token.startsWith("#") && !token.equals("\\\n"))
        .toList();
  }

  static boolean isString(String token) {
    return token.length() > 1 && (token.startsWith("'") || token.startsWith("\""));
  }

  /// The strings that are assigned or added to the variables, arguments and keys with such a name.
  static List<String> stringsOf(List<String> tokens, Predicate<String> name) {
    List<String> strings = new ArrayList<>();
    int depth = -1; // outside of a value
    for (int i = 0; i + 1 < tokens.size(); i++) {
      String token = tokens.get(i);
      if (depth < 0) {
        depth =
            "=:.[]+".contains(tokens.get(i + 1)) && name.test(unquoted(token))
                ? (tokens.get(i + 1).equals("]") ? 1 : 0)
                : -1;
      } else if ("([{".contains(token)) {
        depth++;
      } else if (")]}".contains(token) || (depth == 0 && ",\n".contains(token))) {
        depth--;
      } else if (isString(token) && !(tokens.get(i + 1).equals(":") && depth > 0)) {
        strings.add(unquoted(token));
      }
    }
    return strings;
  }

  static String unquoted(String token) {
    int quotes = !isString(token) ? 0 : token.matches("(?s)('{3}|\"{3}).{3,}") ? 3 : 1;
    return token.substring(quotes, token.length() - quotes);
  }
}
