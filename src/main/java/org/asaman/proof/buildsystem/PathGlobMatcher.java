package org.asaman.proof.buildsystem;

import java.util.BitSet;
import java.util.List;

/// Matches paths against a glob with `*`, `?`, `[a-z]` and `**`.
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
          nextDepths.set(depth + 1, fnmatch(segments.get(i), pathSegments[depth], workLimiter));
        }
      }
      workLimiter.consumeSteps(20);
      depths = nextDepths;
    }
    return depths;
  }

  /// Returns true if the text matches the wildcard pattern. As in Python's `fnmatch`, `*` also
  /// matches a slash.
  ///
  /// @param workLimiter throws if matching takes too many steps
  static boolean fnmatch(String pattern, String text, ProjectFileReader workLimiter) {
    int patternIndex = 0;
    int indexAfterStar = -1;
    int retryTextIndex = 0;
    for (int i = 0; i < text.length(); ) {
      workLimiter.consumeSteps(1);
      if (pattern.startsWith("*", patternIndex)) {
        indexAfterStar = ++patternIndex;
        retryTextIndex = i;
        continue;
      }
      int nextPatternIndex =
          patternIndex < pattern.length()
              ? matchCharacter(pattern, patternIndex, text.charAt(i), workLimiter)
              : -1;
      if (nextPatternIndex >= 0) {
        patternIndex = nextPatternIndex;
        i++;
      } else if (indexAfterStar < 0) {
        return false;
      } else {
        patternIndex = indexAfterStar;
        i = ++retryTextIndex;
      }
    }
    workLimiter.consumeSteps(pattern.length() - patternIndex);
    return pattern.substring(patternIndex).replace("*", "").isEmpty();
  }

  /// Matches one character against one element of a glob, such as `?` or `[a-z]`.
  ///
  /// @param patternIndex the index at which the element starts
  /// @param workLimiter throws if matching takes too many steps
  /// @return the index of the next element, or -1 if the character does not match
  private static int matchCharacter(
      String pattern, int patternIndex, char character, ProjectFileReader workLimiter) {
    char patternChar = pattern.charAt(patternIndex);
    if (patternChar == '\\' && patternIndex + 1 < pattern.length()) {
      return pattern.charAt(patternIndex + 1) == character ? patternIndex + 2 : -1;
    }
    if (patternChar != '[') {
      return patternChar == '?' || patternChar == character ? patternIndex + 1 : -1;
    }
    workLimiter.consumeSteps(pattern.length());
    boolean isNegated = pattern.startsWith("!", patternIndex + 1);
    int classStart = patternIndex + (isNegated ? 2 : 1);
    int classEnd = pattern.indexOf(']', classStart + 1);
    if (classEnd < 0) {
      return character == '[' ? patternIndex + 1 : -1;
    }
    boolean isInClass = false;
    int i = classStart;
    while (i < classEnd) {
      int rangeEnd = i + 2 < classEnd && pattern.charAt(i + 1) == '-' ? i + 2 : i;
      isInClass |= pattern.charAt(i) <= character && character <= pattern.charAt(rangeEnd);
      i = rangeEnd + 1;
    }
    return isInClass != isNegated ? classEnd + 1 : -1;
  }
}
