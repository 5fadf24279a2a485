package org.asaman.proof.project;

import java.util.BitSet;
import java.util.List;

/// A pattern for paths, with `*`, `?`, `[a-z]` and `**`. Matching never backtracks far, as a
/// stranger chooses both the pattern and the path.
record BoundedGlobMatcher(List<String> parts, TrackingProjectFileReader budget) {
  static boolean isPattern(String text) {
    return text.chars().anyMatch(sign -> sign == '*' || sign == '?' || sign == '[');
  }

  boolean matches(String path) {
    return ends(path).get(path.split("/").length);
  }

  /// Whether it matches the path or a folder around it.
  boolean covers(String path) {
    return ends(path).nextSetBit(1) > 0;
  }

  /// After how many names of the path the pattern can end. A last `**` takes at least one.
  BitSet ends(String path) {
    String[] names = path.split("/");
    BitSet ends = new BitSet();
    ends.set(0);
    for (int i = 0; i < parts.size() && !ends.isEmpty(); i++) {
      BitSet next = new BitSet();
      if (parts.get(i).equals("**")) {
        next.set(ends.nextSetBit(0) + (i == parts.size() - 1 ? 1 : 0), names.length + 1);
      } else {
        for (int at = ends.nextSetBit(0);
            at >= 0 && at < names.length;
            at = ends.nextSetBit(at + 1)) {
          next.set(at + 1, fnmatch(parts.get(i), names[at], budget));
        }
      }
      budget.spend(20);
      ends = next;
    }
    return ends;
  }

  /// As Python's `fnmatch`: `*` also matches a slash.
  static boolean fnmatch(String pattern, String text, TrackingProjectFileReader budget) {
    int at = 0;
    int star = -1;
    int retry = 0;
    for (int i = 0; i < text.length(); ) {
      budget.spend(1);
      if (pattern.startsWith("*", at)) {
        star = ++at;
        retry = i;
        continue;
      }
      int next = at < pattern.length() ? step(pattern, at, text.charAt(i), budget) : -1;
      if (next >= 0) {
        at = next;
        i++;
      } else if (star < 0) {
        return false;
      } else {
        at = star;
        i = ++retry;
      }
    }
    budget.spend(pattern.length() - at);
    return pattern.substring(at).replace("*", "").isEmpty();
  }

  /// Where the pattern goes on after it has matched one character; -1 if it does not match.
  private static int step(String pattern, int at, char sign, TrackingProjectFileReader budget) {
    char first = pattern.charAt(at);
    if (first == '\\' && at + 1 < pattern.length()) {
      return pattern.charAt(at + 1) == sign ? at + 2 : -1;
    }
    if (first != '[') {
      return first == '?' || first == sign ? at + 1 : -1;
    }
    budget.spend(pattern.length());
    boolean negated = pattern.startsWith("!", at + 1);
    int start = at + (negated ? 2 : 1);
    int end = pattern.indexOf(']', start + 1);
    if (end < 0) {
      return sign == '[' ? at + 1 : -1;
    }
    boolean found = false;
    int i = start;
    while (i < end) {
      int last = i + 2 < end && pattern.charAt(i + 1) == '-' ? i + 2 : i;
      found |= pattern.charAt(i) <= sign && sign <= pattern.charAt(last);
      i = last + 1;
    }
    return found != negated ? end + 1 : -1;
  }
}
