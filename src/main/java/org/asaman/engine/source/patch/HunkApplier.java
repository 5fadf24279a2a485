package org.asaman.engine.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Applies the hunks for one text file.
///
/// If a hunk has moved, the nearest match is used. If its outer context lines have changed, the
/// rest must match in exactly one place. The lines that it removes, and their neighbors, must
/// always match.
final class HunkApplier {
  /// The number of context lines on each side that may differ, as in GNU patch.
  private static final int MAX_FUZZ = 2;

  private final String path;
  private final List<String> originalLines;
  private final List<String> lines;
  private final List<String> inexactHunks = new ArrayList<>();
  private final List<String> doubts = new ArrayList<>();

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
      // An sdist that was made on Windows can have other line ends than its repository.
      for (String lineEnd : Hunk.areCrlf(originalLines) ? List.of("\r\n") : List.of("\r\n", "\n")) {
        if (index < 0) {
          hunk = hunk.withLineEnds(lineEnd);
          index = findNearestMatch(hunk.oldLines(), expectedIndex, minIndex);
        }
      }
      if (index < 0) {
        Hunk wholeHunk = hunk;
        int number = i + 1;
        hunk =
            findWithLessContext(wholeHunk, minIndex)
                .orElseThrow(() ->
                    new PatchException(
                        HunkConflictFormatter.describe(path, number, wholeHunk, originalLines)));
        expectedIndex += hunk.oldStart() - wholeHunk.oldStart();
        index = Collections.indexOfSubList(lines, hunk.oldLines());
        inexactHunks.add(path + ":" + (index + 1));
      }
      if (isAlreadyApplied(hunk, index, expectedIndex, minIndex)) {
        doubts.add(path + ":" + (index + 1) + " already had the change, and now has it twice");
      } else if (index != expectedIndex && fitsAnotherPlace(hunk, index, expectedIndex, minIndex)) {
        doubts.add(
            path
                + ":"
                + (index + 1)
                + " was changed, but the hunk may be meant for a similar place");
      }
      lines.subList(index, index + hunk.oldLines().size()).clear();
      lines.addAll(index, hunk.newLines());
      minIndex = index + hunk.newLines().size();
      offset += index - expectedIndex + hunk.newLines().size() - hunk.oldLines().size();
    }
    return String.join("", lines).getBytes(ISO_8859_1);
  }

  /// Returns the hunk with as much context as still matches, unless its place is in doubt.
  private Optional<Hunk> findWithLessContext(Hunk hunk, int minIndex) {
    for (int fuzz = 1; fuzz <= MAX_FUZZ; fuzz++) {
      Hunk shorter = hunk.withLessContext(fuzz);
      int index = Collections.indexOfSubList(lines, shorter.oldLines());
      if (index >= 0) {
        boolean isOnlyMatch =
            index == Collections.lastIndexOfSubList(lines, shorter.oldLines())
                && !shorter.oldLines().stream().allMatch(String::isBlank);
        // Where the change is already made, or was made in another way, only a similar place is
        // left to match.
        boolean fitsBetterElsewhere =
            Math.abs(hunk.findMostSimilar(lines) - index) > hunk.oldLines().size()
                || Collections.indexOfSubList(lines, shorter.newLines()) >= 0;
        return Optional.of(shorter)
            .filter(_ -> index >= minIndex && isOnlyMatch && !fitsBetterElsewhere);
      }
    }
    return Optional.empty();
  }

  /// The file and line of each hunk whose outer context lines did not match.
  List<String> inexactHunks() {
    return inexactHunks;
  }

  /// Why a hunk that matched may be in the wrong place.
  List<String> doubts() {
    return doubts;
  }

  /// Whether a hunk that has moved to `index` also matches elsewhere, or nearly matches closer to
  /// its line.
  private boolean fitsAnotherPlace(Hunk hunk, int index, int expectedIndex, int minIndex) {
    Hunk shorter = hunk.withLessContext(MAX_FUZZ);
    int hiddenLines = shorter.oldStart() - hunk.oldStart();
    List<String> rest = lines.subList(minIndex, lines.size());
    return Collections.indexOfSubList(rest, hunk.oldLines())
            != Collections.lastIndexOfSubList(rest, hunk.oldLines())
        || findNearestMatch(shorter.oldLines(), expectedIndex + hiddenLines, minIndex)
            != index + hiddenLines;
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
