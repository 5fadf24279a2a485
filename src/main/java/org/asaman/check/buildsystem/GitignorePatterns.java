package org.asaman.check.buildsystem;

import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// Matches paths against `.gitignore`-style patterns, following the `pathspec` library that
/// hatchling uses.
record GitignorePatterns(List<IgnoreRule> rules) {
  record IgnoreRule(PathGlobMatcher glob, boolean isNegated, boolean directoriesOnly) {}

  static GitignorePatterns parse(Stream<String> patterns, ProjectFileReader projectFiles) {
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

  /// Returns true if a `.gitignore` file with these patterns would ignore the path.
  boolean matches(String path) {
    // The last matching pattern wins, except that a negated directory pattern cannot override a
    // pattern that matches the file itself.
    return matches(path, false);
  }

  /// Returns true if the path is ignored whichever version of the `pathspec` library hatchling
  /// uses. The versions differ in how they resolve conflicting patterns.
  boolean matchesInAllPathspecVersions(String path) {
    // Since pathspec 1.0, a directory pattern never overrides a pattern that matches the file
    // itself.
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
