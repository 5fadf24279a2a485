package org.asaman.build.steps.patch;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The texts of one file that a patch changes. A text is empty if the file does not exist.
///
/// @param before the text before this patch
/// @param after the text after this patch
/// @param finalText the text after all patches
record PatchedFile(String path, String before, String after, String finalText) {
  boolean changesCode() {
    return !CodeLines.of(path, before).equals(CodeLines.of(path, after));
  }

  /// Whether later patches revert any of this change. Editing an added line, or deleting the whole
  /// file, is not a revert.
  boolean isUndone() {
    List<String> oldLines = CodeLines.of(path, before);
    List<String> patchedLines = CodeLines.of(path, after);
    List<String> finalLines = CodeLines.of(path, finalText);
    if (finalLines.equals(oldLines)) {
      return !patchedLines.equals(oldLines) || (finalText.equals(before) && !after.equals(before));
    }
    return !finalText.isEmpty()
        && (restoresOldCode(oldLines, patchedLines, finalLines)
            || dropsNewCode(oldLines, patchedLines, finalLines));
  }

  /// Whether code that the patch removed is back in the final text. Compares pairs of adjacent
  /// lines, because a single line such as `return` occurs in many places.
  private static boolean restoresOldCode(
      List<String> oldLines, List<String> patchedLines, List<String> finalLines) {
    Set<List<String>> removedPairs = CodeLines.adjacentPairs(oldLines);
    removedPairs.removeAll(CodeLines.adjacentPairs(patchedLines));
    return !Collections.disjoint(removedPairs, CodeLines.adjacentPairs(finalLines));
  }

  private static boolean dropsNewCode(
      List<String> oldLines, List<String> patchedLines, List<String> finalLines) {
    List<String> laterLines = subtract(finalLines, patchedLines);
    return subtract(patchedLines, finalLines).stream()
        .filter(Set.copyOf(subtract(patchedLines, oldLines))::contains)
        .anyMatch(line -> laterLines.stream().noneMatch(laterLine -> keepsHalfOf(line, laterLine)));
  }

  private static boolean keepsHalfOf(String line, String laterLine) {
    List<String> tokens = CodeLines.tokenize(line).toList();
    return 2 * subtract(tokens, CodeLines.tokenize(laterLine).toList()).size() <= tokens.size();
  }

  /// Returns the multiset difference: `[a, a, b]` minus `[a]` is `[a, b]`.
  private static List<String> subtract(List<String> items, List<String> others) {
    Map<String, Integer> counts = new HashMap<>();
    others.forEach(item -> counts.merge(item, 1, Integer::sum));
    return items.stream().filter(item -> counts.merge(item, -1, Integer::sum) < 0).toList();
  }
}
