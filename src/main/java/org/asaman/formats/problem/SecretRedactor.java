package org.asaman.formats.problem;

import java.util.regex.Pattern;

/// Redacts URL credentials and query strings in text that asaman echoes, such as a mistyped
/// argument.
public final class SecretRedactor {
  /// Matches a URL such as `https://me:se?cret@host`. The `?` could be part of a password or start
  /// a query string, so everything after the scheme is redacted.
  private static final Pattern AMBIGUOUS_URL_PATTERN =
      Pattern.compile("(://?)[^/\\s?]*+\\?[^/\\s]*@\\S*[^\\s']");

  /// Matches a URL's query string, or a stand-alone query such as `?token=abc`. Does not match a
  /// file name such as `what?.txt`.
  private static final Pattern QUERY_PATTERN =
      Pattern.compile("(:/[^\\s?]*+\\?|\\?(?=[\\w-]++=))\\S*[^\\s']");

  /// Matches `://user:password@`. Also accepts a single slash, because parsing a URL as a file path
  /// turns `https://` into `https:/`.
  private static final Pattern CREDENTIALS_PATTERN = Pattern.compile("(://?)(?!git@)[^/\\s]+@");

  private SecretRedactor() {}

  /// Replaces the credentials in each URL with `LOGIN`, and each query string with `TOKEN`. Also
  /// puts back the variables that the user wrote.
  public static String redact(String text) {
    String unambiguousText =
        AMBIGUOUS_URL_PATTERN.matcher(UrlVariables.conceal(text)).replaceAll("$1LOGIN");
    return QUERY_PATTERN
        .matcher(CREDENTIALS_PATTERN.matcher(unambiguousText).replaceAll("$1LOGIN@"))
        .replaceAll("$1TOKEN");
  }

  /// Removes the user and the password from a URL that need not be valid, and keeps the rest.
  public static String withoutCredentials(String url) {
    return url.replaceFirst("://[^/]*@", "://");
  }
}
