package org.asaman.formats.config;

import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.text.WildcardMatcher;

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

  /// Returns true if the pattern matches the whole path.
  public boolean matches(String path) {
    // Only stars are wildcards here, so that a file such as `[id].js` can be named as it is.
    String pattern = text.replaceAll("[?\\[\\\\]", "\\\\$0");
    return new WildcardMatcher(pattern, WildcardMatcher.Dialect.PATH, _ -> {}).matches(path);
  }

  @Override
  public String toString() {
    return text;
  }
}
