package org.asaman.engine.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Replaces `oldLines` with `newLines`. Lines include their line ends, and hold one character for
/// each byte.
///
/// @param oldStart the 1-based number of the first line before the change
record Hunk(int oldStart, int newStart, List<String> oldLines, List<String> newLines) {
  /// Only the start of a huge hunk is searched for and shown, as the time grows with the square of
  /// its length.
  static final int MAX_COMPARED_LINES = 1000;

  Hunk reversed() {
    return new Hunk(newStart, oldStart, newLines, oldLines);
  }

  /// Returns a copy whose lines end with `lineEnd`, which is LF or CRLF.
  Hunk withLineEnds(String lineEnd) {
    UnaryOperator<List<String>> converter =
        lines ->
            lines.stream().map(line -> line.replace("\r\n", "\n").replace("\n", lineEnd)).toList();
    return new Hunk(oldStart, newStart, converter.apply(oldLines), converter.apply(newLines));
  }

  /// Returns a copy without up to `count` of the first and of the last context lines. The line next
  /// to the change stays on each side.
  Hunk withLessContext(int count) {
    int leading = commonLength(oldLines, newLines);
    int trailing =
        commonLength(
            oldLines.subList(leading, oldLines.size()).reversed(),
            newLines.subList(leading, newLines.size()).reversed());
    int start = Math.clamp(leading - 1, 0, count);
    int end = Math.clamp(trailing - 1, 0, count);
    return new Hunk(
        oldStart + start,
        newStart + start,
        oldLines.subList(start, oldLines.size() - end),
        newLines.subList(start, newLines.size() - end));
  }

  /// Whether `source` lacks the lines that this hunk changes. Finding its result is not enough, as
  /// a similar function may have that.
  boolean leavesNothingToDoIn(List<String> source) {
    Hunk core = withLessContext(oldLines.size());
    boolean onlyAppends = Collections.indexOfSubList(core.newLines, core.oldLines) >= 0;
    boolean onlyTruncates = commonLength(oldLines, newLines) == newLines.size();
    return (onlyAppends || Collections.indexOfSubList(source, core.oldLines) < 0)
        && (!onlyTruncates
            || commonLength(source.reversed(), newLines.reversed())
                == Math.max(1, newLines.size()));
  }

  /// Returns the index in `source` at which the most old lines match, apart from white space. Of
  /// several, it takes the nearest.
  int findMostSimilar(List<String> source) {
    Map<String, List<Integer>> positions = new HashMap<>();
    for (int i = 0; i < Math.min(oldLines.size(), MAX_COMPARED_LINES); i++) {
      if (!oldLines.get(i).isBlank()) {
        positions.computeIfAbsent(oldLines.get(i).strip(), _ -> new ArrayList<>()).add(i);
      }
    }
    int[] matches = new int[source.size()];
    for (int i = 0; i < source.size(); i++) {
      for (int position : positions.getOrDefault(source.get(i).strip(), List.of())) {
        if (position <= i) {
          matches[i - position]++;
        }
      }
    }
    return IntStream.range(0, source.size())
        .boxed()
        .max(
            Comparator.<Integer>comparingInt(index -> matches[index])
                .thenComparingInt(index -> -Math.abs(index + 1 - oldStart)))
        .orElse(0);
  }

  static boolean areCrlf(List<String> lines) {
    return !lines.isEmpty()
        && lines.getFirst().endsWith("\r\n")
        && lines.stream().allMatch(line -> line.endsWith("\r\n") || !line.endsWith("\n"));
  }

  /// Counts the lines that both lists start with.
  static int commonLength(List<String> first, List<String> second) {
    int length = 0;
    while (length < Math.min(first.size(), second.size())
        && first.get(length).equals(second.get(length))) {
      length++;
    }
    return length;
  }

  /// Splits text into lines, and keeps their line ends.
  static List<String> splitLines(byte[] text) {
    return Arrays.stream(new String(text, ISO_8859_1).split("(?<=\n)"))
        .filter(line -> !line.isEmpty())
        .toList();
  }
}
