package org.asaman.proof.compare.diff;

import com.github.difflib.DiffUtils;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// The number of lines that a new version of a text adds and removes.
public record ChangedLineCount(int added, int removed) {
  /// Aligning more lines than this can take seconds. Beyond it, a moved line counts as unchanged.
  private static final int MAX_LINES_TO_ALIGN = 4000;

  public static ChangedLineCount of(String oldText, String newText) {
    List<String> oldLines = oldText.lines().toList();
    List<String> newLines = newText.lines().toList();
    // Lines that only one side has are changes in any alignment, so they need not be aligned.
    int commonCount =
        countCommon(
            oldLines.stream().filter(new HashSet<>(newLines)::contains).toList(),
            newLines.stream().filter(new HashSet<>(oldLines)::contains).toList());
    return new ChangedLineCount(newLines.size() - commonCount, oldLines.size() - commonCount);
  }

  private static int countCommon(List<String> left, List<String> right) {
    if (left.size() + right.size() <= MAX_LINES_TO_ALIGN) {
      return left.size()
          - DiffUtils.diff(left, right).getDeltas().stream()
              .mapToInt(delta -> delta.getSource().size())
              .sum();
    }
    Map<String, Integer> unmatchedCounts = new HashMap<>();
    left.forEach(line -> unmatchedCounts.merge(line, 1, Integer::sum));
    return (int)
        right.stream().filter(line -> unmatchedCounts.merge(line, -1, Integer::sum) >= 0).count();
  }
}
