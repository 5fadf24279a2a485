package org.asaman.proof.project;

import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// Patterns in the form of `.gitignore`, as hatchling's library `pathspec` applies them.
record GitignorePatterns(List<Line> lines) {
  record Line(BoundedGlobMatcher glob, boolean negated, boolean foldersOnly) {}

  static GitignorePatterns of(Stream<String> patterns, TrackingProjectFileReader folder) {
    return new GitignorePatterns(
        patterns
            .map(String::stripTrailing)
            .filter(line -> !line.startsWith("#") && !line.matches("!?/*"))
            .map(line -> {
              String path = line.replaceFirst("^!", "").replaceFirst("/$", "");
              return new Line(
                  folder.pattern(path.contains("/") ? path : "**/" + path),
                  line.startsWith("!"),
                  line.endsWith("/"));
            })
            .toList());
  }

  /// The last pattern that matches decides. One that frees a folder does not outweigh one that
  /// names the file.
  boolean matches(String path) {
    return matches(path, false);
  }

  /// Since `pathspec` 1.0, no pattern for a folder outweighs one that names the file.
  boolean matchesInAllVersions(String path) {
    return matches(path, false) && matches(path, true);
  }

  private boolean matches(String path, boolean nameWins) {
    int depth = path.split("/").length;
    boolean matches = false;
    boolean byName = false;
    for (Line line : lines) {
      BitSet ends = line.glob().ends(path);
      int first = ends.nextSetBit(1);
      if (ends.get(depth) && (!line.foldersOnly() || path.endsWith("/"))) {
        matches = !line.negated();
        byName = true;
      } else if (first > 0 && first < depth && (!byName || !(nameWins || line.negated()))) {
        matches = !line.negated();
        byName = false;
      }
    }
    return matches;
  }
}
