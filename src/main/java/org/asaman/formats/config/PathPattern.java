package org.asaman.formats.config;

import java.util.BitSet;
import java.util.Set;
import java.util.stream.Stream;

/// A path in a release. `*` stands for any part of one name, and `**` for any part of a path.
public record PathPattern(String text) {
  public PathPattern {
    if (Stream.of(text.split("/", -1)).anyMatch(Set.of("", ".", "..")::contains)) {
      throw new IllegalArgumentException("'" + text + "' is not a relative path such as src/*.c");
    }
    if (text.matches("[*/]+")) {
      throw new IllegalArgumentException(
          "'" + text + "' accepts any file; name the generated ones");
    }
  }

  /// Does not backtrack, as a stranger chooses the path.
  public boolean matches(String path) {
    BitSet ends = new BitSet();
    ends.set(0);
    int at = 0;
    while (at < text.length() && !ends.isEmpty()) {
      String token =
          text.startsWith("**/", at)
              ? "**/"
              : text.startsWith("**", at) ? "**" : text.substring(at, at + 1);
      ends = advance(ends, token, path);
      at += token.length();
    }
    return ends.get(path.length());
  }

  /// Where in the path a token can end, given where it can start.
  private static BitSet advance(BitSet starts, String token, String path) {
    BitSet ends = new BitSet();
    if (token.startsWith("*")) {
      ends.or(starts);
    }
    for (int i = starts.nextSetBit(0); i < path.length(); i++) {
      char next = path.charAt(i);
      boolean fits =
          switch (token) {
            case "**" -> true;
            case "**/" -> next == '/';
            case "*" -> ends.get(i) && next != '/';
            default -> starts.get(i) && next == token.charAt(0);
          };
      if (fits) {
        ends.set(i + 1);
      }
    }
    return ends;
  }

  @Override
  public String toString() {
    return text;
  }
}
