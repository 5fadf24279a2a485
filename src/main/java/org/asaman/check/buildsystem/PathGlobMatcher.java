package org.asaman.check.buildsystem;

import java.util.BitSet;
import java.util.List;

/// Finds the depths at which a build backend's glob matches a path. A segment `**` stands for any
/// number of directories, and [ProjectFileReader#fnmatch] matches each other segment.
///
/// @param segments the glob, split at each slash
/// @param workLimiter throws if matching takes too many steps, so that a malicious glob cannot hang
///   the process
record PathGlobMatcher(List<String> segments, ProjectFileReader workLimiter) {
  static boolean containsWildcard(String text) {
    return text.chars()
        .anyMatch(character -> character == '*' || character == '?' || character == '[');
  }

  boolean matches(String path) {
    return findMatchingDepths(path).get(path.split("/").length);
  }

  /// Returns true if the glob matches the path or one of its parent directories.
  boolean matchesPathOrAncestor(String path) {
    return findMatchingDepths(path).nextSetBit(1) > 0;
  }

  /// Returns the depths at which this glob matches the path. For example, `src/*` matches
  /// `src/pkg/a.py` at depth 2 (`src/pkg`).
  BitSet findMatchingDepths(String path) {
    String[] pathSegments = path.split("/");
    BitSet depths = new BitSet();
    depths.set(0);
    for (int i = 0; i < segments.size() && !depths.isEmpty(); i++) {
      BitSet nextDepths = new BitSet();
      if (segments.get(i).equals("**")) {
        // A trailing `**` must match at least one segment.
        nextDepths.set(
            depths.nextSetBit(0) + (i == segments.size() - 1 ? 1 : 0), pathSegments.length + 1);
      } else {
        for (int depth = depths.nextSetBit(0);
            depth >= 0 && depth < pathSegments.length;
            depth = depths.nextSetBit(depth + 1)) {
          nextDepths.set(depth + 1, workLimiter.fnmatch(segments.get(i), pathSegments[depth]));
        }
      }
      workLimiter.consumeSteps(20);
      depths = nextDepths;
    }
    return depths;
  }
}
