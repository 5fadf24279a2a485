package org.asaman.proof.project;

import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// Patterns in the form of `.gitignore`, as hatchling's library `pathspec` applies them.
record GitignorePatterns(List<IgnoreRule> rules) {
  record IgnoreRule(BoundedGlobMatcher glob, boolean isNegated, boolean directoriesOnly) {}

  static GitignorePatterns parse(Stream<String> patterns, TrackingProjectFileReader projectFiles) {
    return new GitignorePatterns(
        patterns
            .map(String::stripTrailing)
            .filter(line -> !line.startsWith("#") && !line.matches("!?/*"))
            .map(line -> {
              String path = line.replaceFirst("^!", "").replaceFirst("/$", "");
              return new IgnoreRule(
                  projectFiles.compileGlob(path.contains("/") ? path : "**/" + path),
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
  boolean matchesInAllPathspecVersions(String path) {
    return matches(path, false) && matches(path, true);
  }

  private boolean matches(String path, boolean fileMatchTakesPrecedence) {
    int depth = path.split("/").length;
    boolean isMatch = false;
    boolean matchedFileDirectly = false;
    for (IgnoreRule rule : rules) {
      BitSet matchingDepths = rule.glob().findMatchingDepths(path);
      int firstMatchingDepth = matchingDepths.nextSetBit(1);
      if (matchingDepths.get(depth) && (!rule.directoriesOnly() || path.endsWith("/"))) {
        isMatch = !rule.isNegated();
        matchedFileDirectly = true;
      } else if (firstMatchingDepth > 0
          && firstMatchingDepth < depth
          && (!matchedFileDirectly || !(fileMatchTakesPrecedence || rule.isNegated()))) {
        isMatch = !rule.isNegated();
        matchedFileDirectly = false;
      }
    }
    return isMatch;
  }
}
