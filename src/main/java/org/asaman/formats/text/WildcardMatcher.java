package org.asaman.formats.text;

import java.util.function.LongConsumer;

/// Matches text against a pattern with `*`, `?` and `[a-z]`. A backslash escapes a character.
///
/// The text is untrusted. The JDK's `PathMatcher` retries every star, so its time grows
/// exponentially with their number. This matcher retries only the latest star of each kind.
///
/// @param workLimiter receives the number of steps taken, and may throw if they are too many
public record WildcardMatcher(String pattern, Dialect dialect, LongConsumer workLimiter) {
  public enum Dialect {
    /// As in Python's `fnmatch`, `*` also matches a slash.
    FNMATCH,

    /// `*` matches no slash, but `**` does. `**/` matches any number of directories, or none.
    PATH
  }

  /// Returns true if the pattern matches the whole text.
  public boolean matches(String text) {
    int patternIndex = 0;
    int textIndex = 0;
    // On a mismatch, the latest single star takes more of the text, or else the latest double star.
    int indexAfterStar = -1;
    int starMatchEnd = 0;
    int indexAfterDoubleStar = -1;
    int doubleStarMatchEnd = 0;
    while (patternIndex < pattern.length() || textIndex < text.length()) {
      workLimiter.accept(1);
      int nextPatternIndex =
          patternIndex < pattern.length() && textIndex < text.length()
              ? matchCharacter(patternIndex, text.charAt(textIndex))
              : -1;
      if (dialect == Dialect.PATH && pattern.startsWith("**", patternIndex)) {
        patternIndex += pattern.startsWith("**/", patternIndex) ? 3 : 2;
        indexAfterDoubleStar = patternIndex;
        doubleStarMatchEnd = textIndex;
        indexAfterStar = -1;
      } else if (pattern.startsWith("*", patternIndex)) {
        indexAfterStar = ++patternIndex;
        starMatchEnd = textIndex;
      } else if (nextPatternIndex >= 0) {
        patternIndex = nextPatternIndex;
        textIndex++;
      } else if (indexAfterStar >= 0
          && starMatchEnd < text.length()
          && (dialect == Dialect.FNMATCH || text.charAt(starMatchEnd) != '/')) {
        patternIndex = indexAfterStar;
        textIndex = ++starMatchEnd;
      } else if (indexAfterDoubleStar >= 0) {
        boolean takesDirectories = pattern.charAt(indexAfterDoubleStar - 1) == '/';
        int last = takesDirectories ? text.indexOf('/', doubleStarMatchEnd) : doubleStarMatchEnd;
        if (last < 0 || last == text.length()) {
          return false;
        }
        doubleStarMatchEnd = last + 1;
        patternIndex = indexAfterDoubleStar;
        textIndex = doubleStarMatchEnd;
        indexAfterStar = -1;
      } else {
        return false;
      }
    }
    return true;
  }

  /// Matches one character against one element of a glob, such as `?` or `[a-z]`.
  ///
  /// @param patternIndex the index at which the element starts
  /// @return the index of the next element, or -1 if the character does not match
  private int matchCharacter(int patternIndex, char character) {
    char patternChar = pattern.charAt(patternIndex);
    if (patternChar == '\\' && patternIndex + 1 < pattern.length()) {
      return pattern.charAt(patternIndex + 1) == character ? patternIndex + 2 : -1;
    }
    if (patternChar != '[') {
      return patternChar == '?' || patternChar == character ? patternIndex + 1 : -1;
    }
    workLimiter.accept(pattern.length());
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
