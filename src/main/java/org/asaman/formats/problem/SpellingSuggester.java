package org.asaman.formats.problem;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/// Suggests corrections for mistyped words.
public final class SpellingSuggester {
  private SpellingSuggester() {}

  /// Returns the candidate that `word` is most likely a typo of, or empty if none is similar
  /// enough.
  public static Optional<String> suggest(String word, Collection<String> candidates) {
    return candidates.stream()
        .min(Comparator.comparingInt(candidate -> editDistance(candidate, word)))
        .filter(candidate -> editDistance(candidate, word) <= (word.length() + 1) / 3);
  }

  /// Returns the Levenshtein distance between two strings.
  private static int editDistance(String source, String target) {
    int[] distances = IntStream.rangeClosed(0, target.length()).toArray();
    for (int i = 1; i <= source.length(); i++) {
      int diagonal = distances[0];
      distances[0] = i;
      for (int j = 1; j <= target.length(); j++) {
        int substitutionCost = diagonal + (source.charAt(i - 1) == target.charAt(j - 1) ? 0 : 1);
        diagonal = distances[j];
        distances[j] = Math.min(substitutionCost, 1 + Math.min(distances[j], distances[j - 1]));
      }
    }
    return distances[target.length()];
  }
}
