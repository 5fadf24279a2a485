package org.asaman.formats.problem;

import java.util.List;

/// Quotes arguments for a POSIX shell.
public final class ShellQuoter {
  private ShellQuoter() {}

  /// Quotes an argument if it contains special characters.
  public static String quote(Object argument) {
    String text = argument.toString();
    return isPlain(text) ? text : singleQuote(text);
  }

  /// Quotes the arguments of a suggested command. A list such as `a,b` stays unquoted.
  public static List<String> quoteCommand(List<String> arguments) {
    return arguments.stream()
        .map(argument -> isPlain(argument.replace(",", "")) ? argument : singleQuote(argument))
        .toList();
  }

  public static String singleQuote(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }

  private static boolean isPlain(String text) {
    return text.matches("[\\w./:=+@%-]+");
  }
}
