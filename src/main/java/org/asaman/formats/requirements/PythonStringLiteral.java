package org.asaman.formats.requirements;

import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Decodes the escape sequences in Python string literals.
public final class PythonStringLiteral {
  private static final Pattern ESCAPE_PATTERN =
      Pattern.compile(
          "\\\\(?:(?<line>\r\n|\r|\n)|(?<octal>[0-7]{1,3})|x(?<x>[0-9a-fA-F]{2})|u(?<u>[0-9a-fA-F]{4})"
              + "|U(?<long>[0-9a-fA-F]{8})|N\\{(?<name>[^}]*)}|(?<one>.))",
          Pattern.DOTALL);

  private PythonStringLiteral() {}

  /// Returns the value of a string literal, given the text between its quotes.
  ///
  /// @throws IllegalArgumentException if Python would reject the literal
  public static String unescape(String content) {
    Matcher matcher = ESCAPE_PATTERN.matcher(content);
    String withoutEscapes = matcher.replaceAll("");
    if (withoutEscapes.indexOf('\\') >= 0
        || withoutEscapes.indexOf('\n') >= 0
        || withoutEscapes.indexOf('\r') >= 0
        || content.indexOf('\0') >= 0) {
      throw new IllegalArgumentException("invalid quoted string '" + content + "'");
    }
    return matcher.reset().replaceAll(escape -> Matcher.quoteReplacement(decodeEscape(escape)));
  }

  private static String decodeEscape(MatchResult escape) {
    if (escape.group("line") != null) {
      return "";
    }
    if (escape.group("octal") != null) {
      return Character.toString(Integer.parseInt(escape.group("octal"), 8));
    }
    for (String group : new String[] {"x", "u", "long"}) {
      if (escape.group(group) != null) {
        return Character.toString(Integer.parseUnsignedInt(escape.group(group), 16));
      }
    }
    if (escape.group("name") != null) {
      return Character.toString(
          Character.codePointOf(escape.group("name").toUpperCase(Locale.ROOT)));
    }
    String escapedChar = escape.group("one");
    return switch (escapedChar) {
      case "\\", "'", "\"" -> escapedChar;
      case "a" -> "\u0007";
      case "b" -> "\b";
      case "f" -> "\f";
      case "n" -> "\n";
      case "r" -> "\r";
      case "t" -> "\t";
      case "v" -> "\u000b";
      case "x", "u", "U", "N" ->
          throw new IllegalArgumentException(
              "'\\" + escapedChar + "' is not followed by a character's code");
      default -> "\\" + escapedChar;
    };
  }
}
