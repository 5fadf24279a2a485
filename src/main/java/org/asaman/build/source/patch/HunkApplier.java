package org.asaman.build.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.asaman.build.source.patch.FunctionCheck.Confirmed;
import org.asaman.build.source.patch.FunctionCheck.Contradicted;
import org.asaman.build.source.patch.FunctionCheck.Unknown;
import org.asaman.build.source.patch.FunctionCheck.Verdict;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.sdist.AuxiliaryFiles;

/// Applies the hunks for one text file.
///
/// If a hunk does not match at its line number, the nearest match is used. Its outermost context
/// lines may differ from the file, but the rest must then match at exactly one position. The
/// removed lines and their direct neighbors must always match. A match is rejected if it is in a
/// different function than the hunk was written for.
final class HunkApplier {
  /// The number of context lines on each side that may differ, as in GNU patch.
  private static final int MAX_FUZZ = 2;

  private static final Hint CUT_OFF_HINT =
      Hint.of("the patch ends within this hunk, so create or download it again if it was cut off");

  private final String path;
  private final boolean isStrict;
  private final List<String> originalLines;
  private final List<String> lines;
  private final Optional<FunctionCheck> functionCheck;
  private final List<String> inexactHunks = new ArrayList<>();
  private final List<String> doubts = new ArrayList<>();

  /// The index of the first line after the previous hunk. The next hunk cannot match before it.
  private int minIndex;

  /// How far the next hunk is expected to be from its stated line number. This includes the lines
  /// that earlier hunks added or removed, and how far the previous hunk was from its own line
  /// number.
  private int offset;

  HunkApplier(String path, byte[] content, Strictness strictness) {
    this.path = path;
    this.isStrict = strictness == Strictness.STRICT;
    this.originalLines = Hunk.splitLines(content);
    this.lines = new ArrayList<>(originalLines);
    this.functionCheck =
        isStrict && AuxiliaryFiles.mayBeCode(path)
            ? FunctionCheck.of(path, originalLines)
            : Optional.empty();
  }

  /// Returns the new content.
  ///
  /// @throws PatchException if a hunk does not match
  byte[] apply(List<Hunk> hunks) {
    for (int i = 0; i < hunks.size(); i++) {
      apply(hunks.get(i), i + 1);
    }
    return String.join("", lines).getBytes(ISO_8859_1);
  }

  private void apply(Hunk writtenHunk, int number) {
    int expectedStart =
        writtenHunk.oldStart() - (writtenHunk.oldLines().isEmpty() ? 0 : 1) + offset;
    Hunk wholeHunk = withMatchingLineEnds(writtenHunk, expectedStart);
    Hunk hunk = wholeHunk;
    int index = findNearestMatch(hunk.oldLines(), expectedStart, _ -> true);
    if (index < 0) {
      hunk = findWithLessContext(wholeHunk).orElseThrow(() -> conflictError(wholeHunk, number));
      index = findMatches(hunk.oldLines()).findFirst().orElseThrow();
      inexactHunks.add(path + ":" + (index + 1));
    }
    int hiddenLines = hunk.oldStart() - wholeHunk.oldStart();
    int expectedIndex = expectedStart + hiddenLines;
    if (judge(wholeHunk, index - hiddenLines) instanceof Contradicted verdict) {
      int wrongIndex = index;
      index =
          findNearestMatch(
              hunk.oldLines(),
              expectedIndex,
              other -> judge(wholeHunk, other - hiddenLines) instanceof Confirmed);
      if (index < 0) {
        throw otherFunctionError(number, wrongIndex, verdict);
      }
    }
    if (isCutOff(wholeHunk, index - hiddenLines)) {
      throw conflictError(wholeHunk, number);
    }
    IntPredicate isPossible =
        other -> !(judge(wholeHunk, other - hiddenLines) instanceof Contradicted);
    if (isAlreadyApplied(hunk, index, expectedIndex, isPossible)) {
      doubts.add(path + ":" + (index + 1) + " already had the change, and now has it twice");
    } else if (index != expectedIndex && fitsAnotherPlace(hunk, index, expectedIndex, isPossible)) {
      doubts.add(
          path + ":" + (index + 1) + " was changed, but the hunk may be meant for a similar place");
    }
    List<String> matchedLines = lines.subList(index, index + hunk.oldLines().size());
    List<String> newLines = hunk.replace(matchedLines);
    matchedLines.clear();
    lines.addAll(index, newLines);
    minIndex = index + newLines.size();
    offset += index - expectedIndex + newLines.size() - hunk.oldLines().size();
    if (isStrict && joinsLines(index - 1, minIndex)) {
      throw new PatchException(
          "hunk %d would join two lines of '%s', as one of them has no line end"
              .formatted(number, path));
    }
  }

  /// Converts the hunk's line ends if it does not match otherwise. An sdist that was made on
  /// Windows can have different line ends than its repository.
  private Hunk withMatchingLineEnds(Hunk hunk, int expectedIndex) {
    Hunk result = hunk;
    for (String lineEnd : Hunk.areCrlf(originalLines) ? List.of("\r\n") : List.of("\r\n", "\n")) {
      if (findNearestMatch(result.oldLines(), expectedIndex, _ -> true) >= 0) {
        break;
      }
      result = result.withLineEnds(lineEnd);
    }
    return result;
  }

  /// Checks whether a match at `index` is in the function that the hunk was written for. Looks at
  /// the unpatched file, because the hunk's `@@` heading describes that version.
  private Verdict judge(Hunk hunk, int index) {
    return functionCheck
        .map(check -> check.judge(hunk, index - addedLineCount()))
        .orElseGet(Unknown::new);
  }

  private int addedLineCount() {
    return lines.size() - originalLines.size();
  }

  /// Returns true if the patch was truncated in the middle of a line: one of the hunk's last lines
  /// is only a prefix of the corresponding line in the file.
  private boolean isCutOff(Hunk hunk, int start) {
    int last = hunk.oldLines().size() - 1;
    return hunk.mayBeCutOff()
        && IntStream.rangeClosed(Math.max(0, last - MAX_FUZZ + 1), last)
            .filter(i -> start + i >= 0 && start + i < lines.size())
            .anyMatch(i -> {
              String line = hunk.oldLines().get(i).stripTrailing();
              String sourceLine = lines.get(start + i).stripTrailing();
              return sourceLine.startsWith(line) && !sourceLine.equals(line);
            });
  }

  private boolean joinsLines(int start, int end) {
    return IntStream.range(Math.max(0, start), Math.min(end, lines.size() - 1))
        .anyMatch(index -> !lines.get(index).endsWith("\n"));
  }

  private PatchException conflictError(Hunk hunk, int number) {
    Message message = HunkConflictFormatter.describe(path, number, hunk, originalLines);
    return new PatchException(
        hunk.mayBeCutOff() ? message.withHints(CUT_OFF_HINT, PatchApplier.CONFLICT_HINT) : message);
  }

  private PatchException otherFunctionError(int number, int index, Contradicted verdict) {
    return new PatchException(
        "hunk %d is for '%s', but it only matches %s:%d, in '%s'"
            .formatted(
                number, verdict.expected(), path, index - addedLineCount() + 1, verdict.actual()),
        PatchApplier.CONFLICT_HINT,
        Hint.of(
            "if that is the right place, replace '%s' with '%s' in the hunk and its '@@' line"
                .formatted(verdict.expected(), verdict.actual())));
  }

  /// Returns the hunk with as much context as still matches, unless its place is in doubt.
  private Optional<Hunk> findWithLessContext(Hunk hunk) {
    for (int fuzz = 1; fuzz <= MAX_FUZZ; fuzz++) {
      Hunk shorter = hunk.withLessContext(fuzz);
      int[] matches = findMatches(shorter.oldLines()).limit(2).toArray();
      if (matches.length > 0) {
        int index = matches[0];
        boolean isOnlyMatch =
            matches.length == 1 && !shorter.oldLines().stream().allMatch(String::isBlank);
        // Where the change is already made, or was made in another way, only a similar place is
        // left to match.
        boolean fitsBetterElsewhere =
            Math.abs(hunk.findMostSimilar(lines) - index) > hunk.oldLines().size()
                || findMatches(shorter.newLines()).findAny().isPresent();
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
  private boolean fitsAnotherPlace(
      Hunk hunk, int index, int expectedIndex, IntPredicate isPossible) {
    Hunk shorter = hunk.withLessContext(MAX_FUZZ);
    int hiddenLines = shorter.oldStart() - hunk.oldStart();
    return findMatches(hunk.oldLines())
            .anyMatch(other -> other >= minIndex && other != index && isPossible.test(other))
        || findNearestMatch(
                shorter.oldLines(),
                expectedIndex + hiddenLines,
                other -> isPossible.test(other - hiddenLines))
            != index + hiddenLines;
  }

  /// Whether the hunk's result is in the file, at least as near to its line as the match at
  /// `index`.
  private boolean isAlreadyApplied(
      Hunk hunk, int index, int expectedIndex, IntPredicate isPossible) {
    if (Collections.indexOfSubList(hunk.oldLines(), hunk.newLines()) >= 0) {
      return false;
    }
    int resultIndex = findNearestMatch(hunk.newLines(), expectedIndex, isPossible);
    return resultIndex >= 0
        && Math.abs(resultIndex - expectedIndex) <= Math.abs(index - expectedIndex);
  }

  /// Searches for `wantedLines` outward from `expectedIndex`, but not before `minIndex`. Returns
  /// the index of the nearest match that `filter` accepts, or -1.
  private int findNearestMatch(List<String> wantedLines, int expectedIndex, IntPredicate filter) {
    int maxIndex = lines.size() - wantedLines.size();
    if (wantedLines.isEmpty()) {
      return expectedIndex >= minIndex && expectedIndex <= maxIndex && filter.test(expectedIndex)
          ? expectedIndex
          : -1;
    }
    for (int distance = Math.max(0, expectedIndex - maxIndex);
        distance <= Math.max(lines.size(), expectedIndex);
        distance++) {
      for (int index : new int[] {expectedIndex - distance, expectedIndex + distance}) {
        if (index >= minIndex
            && index <= maxIndex
            && matchesAt(wantedLines, index)
            && filter.test(index)) {
          return index;
        }
      }
    }
    return -1;
  }

  private IntStream findMatches(List<String> wantedLines) {
    return IntStream.rangeClosed(0, lines.size() - wantedLines.size())
        .filter(index -> matchesAt(wantedLines, index));
  }

  private boolean matchesAt(List<String> wantedLines, int index) {
    for (int i = 0; i < wantedLines.size(); i++) {
      String line = lines.get(index + i);
      if (!line.equals(wantedLines.get(i))
          && !(isStrict && lacksOnlyTrailingSpace(wantedLines.get(i), line))) {
        return false;
      }
    }
    return true;
  }

  /// An editor may have removed the white space at the end of each line of the patch.
  private static boolean lacksOnlyTrailingSpace(String patchLine, String line) {
    if (line.length() <= patchLine.length()) {
      return false;
    }
    String lineEnd = line.endsWith("\r\n") ? "\r\n" : line.endsWith("\n") ? "\n" : "";
    return patchLine.equals(line.stripTrailing() + lineEnd);
  }
}
