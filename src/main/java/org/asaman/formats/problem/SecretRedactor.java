package org.asaman.formats.problem;

import java.util.regex.Pattern;

/// Redacts URL credentials and query strings in text that asaman echoes, such as a mistyped
/// argument.
public final class SecretRedactor {
  /// Matches a URL with `?` and then `@` before its path. The secret may be a password or a query
  /// string, so everything after the scheme is redacted.
  private static final Pattern AMBIGUOUS_URL_PATTERN =
      Pattern.compile("(://?)[^/\\s?]*+\\?[^/\\s]*@\\S*[^\\s']");

  /// Matches a query string. Without a URL scheme, `?NAME=` is required, so that a question mark in
  /// a file name does not match.
  private static final Pattern QUERY_PATTERN =
      Pattern.compile("(:/[^\\s?]*+\\?|\\?(?=[\\w-]++=))\\S*[^\\s']");

  /// Matches `user:password@`. Also accepts `:/`, because a URL that was parsed as a path has lost
  /// one slash.
  private static final Pattern CREDENTIALS_PATTERN = Pattern.compile("(://?)(?!git@)[^/\\s]+@");

  private SecretRedactor() {}

  /// Replaces the credentials in each URL with `LOGIN`, and each query string with `TOKEN`.
  public static String redact(String text) {
    String unambiguousText = AMBIGUOUS_URL_PATTERN.matcher(text).replaceAll("$1LOGIN");
    return QUERY_PATTERN
        .matcher(CREDENTIALS_PATTERN.matcher(unambiguousText).replaceAll("$1LOGIN@"))
        .replaceAll("$1TOKEN");
  }
}
