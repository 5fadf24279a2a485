package org.asaman.formats.requirements;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A cursor over a PEP 508 string. The caller consumes each token by passing the pattern that it
/// expects.
final class Pep508Scanner {
  private static final Pattern SPACES = Pattern.compile("[ \\t]+");

  private final String text;
  private int position;

  Pep508Scanner(String text) {
    this.text = text;
  }

  /// Consumes and returns the next token if it matches the pattern. Otherwise returns empty without
  /// advancing.
  Optional<String> consume(Pattern token) {
    Matcher matcher = token.matcher(text).region(position, text.length());
    // Transparent bounds let word-boundary checks see the text before the current position.
    if (!matcher.useTransparentBounds(true).useAnchoringBounds(false).lookingAt()) {
      return Optional.empty();
    }
    position = matcher.end();
    return Optional.of(matcher.group());
  }

  /// Consumes the next token if it matches the pattern, and returns true if it did.
  boolean skip(Pattern token) {
    return consume(token).isPresent();
  }

  boolean skip(char token) {
    boolean matches = isNext(token);
    if (matches) {
      position++;
    }
    return matches;
  }

  boolean isNext(char token) {
    return position < text.length() && text.charAt(position) == token;
  }

  /// Returns true if the last non-space character consumed was `token`.
  boolean isAfter(char token) {
    return text.substring(0, position).stripTrailing().endsWith(String.valueOf(token));
  }

  boolean skipSpaces() {
    return skip(SPACES);
  }

  boolean atEnd() {
    return position == text.length();
  }

  IllegalArgumentException expected(String description) {
    String rest = text.substring(position);
    return new IllegalArgumentException(
        "'"
            + text
            + "': expected "
            + description
            + (rest.isEmpty() ? " at the end" : " at '" + rest + "'"));
  }
}
