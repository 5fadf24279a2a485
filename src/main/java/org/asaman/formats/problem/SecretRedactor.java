package org.asaman.formats.problem;

import java.util.regex.Pattern;

/// Hides the secrets of addresses in text that asaman only repeats, such as a mistyped argument.
public final class SecretRedactor {
  /// If a `?` comes before the `@` and the path, either side of it may be the secret.
  private static final Pattern AMBIGUOUS =
      Pattern.compile("(://?)[^/\\s?]*+\\?[^/\\s]*@\\S*[^\\s']");

  /// Without a scheme, only `NAME=` tells a query from a question mark in a file name.
  private static final Pattern QUERY =
      Pattern.compile("(:/[^\\s?]*+\\?|\\?(?=[\\w-]++=))\\S*[^\\s']");

  /// An address that was read as a path has lost one slash.
  private static final Pattern LOGIN = Pattern.compile("(://?)(?!git@)[^/\\s]+@");

  private SecretRedactor() {}

  /// Returns the text with `LOGIN` for each user and password, and `TOKEN` for each query.
  public static String hide(String text) {
    String clear = AMBIGUOUS.matcher(text).replaceAll("$1LOGIN");
    return QUERY.matcher(LOGIN.matcher(clear).replaceAll("$1LOGIN@")).replaceAll("$1TOKEN");
  }
}
