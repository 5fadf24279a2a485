package org.asaman.proof.compare.diff;

import com.github.difflib.DiffUtils;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// The number of lines that a new version of a text adds and removes.
public record ChangedLineCount(int added, int removed) {
  /// The most lines to pass to the diff algorithm, which can take seconds on larger inputs. Longer
  /// texts are compared ignoring line order, so moved lines are not counted as changes.
  private static final int MAX_LINES_TO_ALIGN = 4000;

  public static ChangedLineCount of(String oldText, String newText) {
    List<String> oldLines = oldText.lines().toList();
    List<String> newLines = newText.lines().toList();
    // A line that occurs in only one of the two texts is always a change, so leave such lines out
    // of the slow diff.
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
