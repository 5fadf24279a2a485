package org.asaman.formats.problem;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/// What somebody may have meant who mistyped a word.
public final class SpellingSuggester {
  private SpellingSuggester() {}

  /// The known word that is nearest, if it is near enough to be meant.
  public static Optional<String> to(String word, Collection<String> known) {
    return known.stream()
        .min(Comparator.comparingInt(one -> distance(one, word)))
        .filter(one -> distance(one, word) <= (word.length() + 1) / 3);
  }

  /// How many letters must be added, removed or replaced to make one word of another.
  private static int distance(String one, String other) {
    int[] row = IntStream.rangeClosed(0, other.length()).toArray();
    for (int i = 1; i <= one.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= other.length(); j++) {
        int replaced = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[other.length()];
  }
}
