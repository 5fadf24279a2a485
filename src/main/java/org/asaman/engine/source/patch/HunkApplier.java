package org.asaman.engine.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
// nearest match is used.

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Applies the hunks for one text file.
///
/// There is no fuzz: all context lines and removed lines must match. If a hunk has moved, the
final class HunkApplier {
  private final String path;
  private final List<String> originalLines;
  private final List<String> lines;
  private boolean repeatsChange;

  HunkApplier(String path, byte[] content) {
    this.path = path;
    this.originalLines = Hunk.splitLines(content);
    this.lines = new ArrayList<>(originalLines);
  }

  /// Returns the new content.
  ///
  /// @throws PatchException if a hunk does not match
  byte[] apply(List<Hunk> hunks) {
    int offset = 0;
    int minIndex = 0;
    for (int i = 0; i < hunks.size(); i++) {
      Hunk hunk = hunks.get(i);
      int expectedIndex = hunk.oldStart() - (hunk.oldLines().isEmpty() ? 0 : 1) + offset;
      int index = findNearestMatch(hunk.oldLines(), expectedIndex, minIndex);
      if (index < 0 && !lines.isEmpty()) {
        // An sdist that was made on Windows can have other line ends than its repository.
        hunk = hunk.withLineEnds(lines.getFirst().endsWith("\r\n") ? "\r\n" : "\n");
        index = findNearestMatch(hunk.oldLines(), expectedIndex, minIndex);
      }
      if (index < 0) {
        throw new PatchException(HunkConflictFormatter.describe(path, i + 1, hunk, originalLines));
      }
      repeatsChange |= isAlreadyApplied(hunk, index, expectedIndex, minIndex);
      lines.subList(index, index + hunk.oldLines().size()).clear();
      lines.addAll(index, hunk.newLines());
      minIndex = index + hunk.newLines().size();
      offset += index - expectedIndex + hunk.newLines().size() - hunk.oldLines().size();
    }
    return String.join("", lines).getBytes(ISO_8859_1);
  }

  /// Whether a hunk was applied although the file seemed to have its change.
  boolean repeatsChange() {
    return repeatsChange;
  }

  /// Whether the hunk's result is in the file, at least as near to its line as the match at
  /// `index`.
  private boolean isAlreadyApplied(Hunk hunk, int index, int expectedIndex, int minIndex) {
    if (Collections.indexOfSubList(hunk.oldLines(), hunk.newLines()) >= 0) {
      return false;
    }
    int resultIndex = findNearestMatch(hunk.newLines(), expectedIndex, minIndex);
    return resultIndex >= 0
        && Math.abs(resultIndex - expectedIndex) <= Math.abs(index - expectedIndex);
  }

  /// Searches for `wantedLines` outward from `expectedIndex`, but not before `minIndex`. Returns
  /// the index of the nearest match, or -1.
  private int findNearestMatch(List<String> wantedLines, int expectedIndex, int minIndex) {
    int maxIndex = lines.size() - wantedLines.size();
    if (wantedLines.isEmpty()) {
      return expectedIndex >= minIndex && expectedIndex <= maxIndex ? expectedIndex : -1;
    }
    for (int distance = Math.max(0, expectedIndex - maxIndex);
        distance <= Math.max(lines.size(), expectedIndex);
        distance++) {
      for (int index : new int[] {expectedIndex - distance, expectedIndex + distance}) {
        if (index >= minIndex
            && index <= maxIndex
            && lines.subList(index, index + wantedLines.size()).equals(wantedLines)) {
          return index;
        }
      }
    }
    return -1;
  }
}
