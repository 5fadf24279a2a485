package org.asaman.formats.config;

import java.util.BitSet;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// A glob pattern for paths inside a release. `*` matches within one path segment, and `**` matches
/// across segments.
public record PathGlob(String text) {
  public PathGlob {
    if (!ArchiveMemberPaths.hasOnlyPlainSegments(text)) {
      throw new IllegalArgumentException("'" + text + "' is not a relative path such as src/*.c");
    }
    if (text.matches("[*/]+")) {
      throw new IllegalArgumentException(
          "'" + text + "' matches every file, but must match only the generated ones");
    }
  }

  /// Returns true if the pattern matches the whole path. The path is untrusted, so the algorithm
  /// avoids backtracking.
  public boolean matches(String path) {
    BitSet ends = new BitSet();
    ends.set(0);
    int position = 0;
    while (position < text.length() && !ends.isEmpty()) {
      String token =
          text.startsWith("**/", position)
              ? "**/"
              : text.startsWith("**", position) ? "**" : text.substring(position, position + 1);
      ends = advance(ends, token, path);
      position += token.length();
    }
    return ends.get(path.length());
  }

  /// Tries to match one glob token at each start offset in the path, and returns all offsets where
  /// a match ends.
  ///
  /// @param token a literal character, `*`, `**` or `**/`
  private static BitSet advance(BitSet starts, String token, String path) {
    BitSet ends = new BitSet();
    if (token.startsWith("*")) {
      ends.or(starts);
    }
    for (int i = starts.nextSetBit(0); i < path.length(); i++) {
      char character = path.charAt(i);
      boolean canEndHere =
          switch (token) {
            case "**" -> true;
            case "**/" -> character == '/';
            case "*" -> ends.get(i) && character != '/';
            default -> starts.get(i) && character == token.charAt(0);
          };
      if (canEndHere) {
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
