package org.asaman.build.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// One `@@` block of a diff, which replaces `oldLines` with `newLines`. Lines include their line
/// ends, and are decoded as ISO-8859-1, so each character is one byte.
///
/// @param oldStart the 1-based number of the hunk's first line in the old file
/// @param markers the first character of each of the hunk's lines in the patch: a space, `-` or `+`
/// @param heading the text after the second `@@`, usually the start of the enclosing function
/// @param mayBeCutOff true if the parser had to add a final newline or blank lines to complete this
///   hunk. Either an editor stripped them, or the patch is truncated
record Hunk(
    int oldStart,
    int newStart,
    List<String> oldLines,
    List<String> newLines,
    String markers,
    String heading,
    boolean mayBeCutOff) {
  /// Only the start of a huge hunk is searched for and shown, as the time grows with the square of
  /// its length.
  static final int MAX_COMPARED_LINES = 1000;

  Hunk reversed() {
    String reversedMarkers = markers.replace('+', '#').replace('-', '+').replace('#', '-');
    return new Hunk(newStart, oldStart, newLines, oldLines, reversedMarkers, heading, mayBeCutOff);
  }

  /// Returns a copy whose lines end with `lineEnd`, which is LF or CRLF.
  Hunk withLineEnds(String lineEnd) {
    UnaryOperator<List<String>> converter =
        lines ->
            lines.stream().map(line -> line.replace("\r\n", "\n").replace("\n", lineEnd)).toList();
    return new Hunk(
        oldStart,
        newStart,
        converter.apply(oldLines),
        converter.apply(newLines),
        markers,
        heading,
        mayBeCutOff);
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
    // A handwritten hunk may remove and add the same line, which counts as context here.
    boolean losesOnlyContext =
        markers.startsWith(" ".repeat(start)) && markers.endsWith(" ".repeat(end));
    return new Hunk(
        oldStart + start,
        newStart + start,
        oldLines.subList(start, oldLines.size() - end),
        newLines.subList(start, newLines.size() - end),
        losesOnlyContext
            ? markers.substring(start, markers.length() - end)
            : "-".repeat(oldLines.size() - start - end) + "+".repeat(newLines.size() - start - end),
        heading,
        mayBeCutOff);
  }

  /// Returns the lines that replace `matchedLines` in the file. Context lines are copied from the
  /// file rather than from the patch, so that their white space does not change.
  List<String> replace(List<String> matchedLines) {
    List<String> result = new ArrayList<>();
    int oldIndex = 0;
    for (int i = 0; i < markers.length(); i++) {
      switch (markers.charAt(i)) {
        case '+' -> result.add(newLines.get(result.size()));
        case '-' -> oldIndex++;
        default -> result.add(matchedLines.get(oldIndex++));
      }
    }
    return result;
  }

  /// Returns the removed and the added lines at the hunk's first change.
  List<String> firstChangedLines() {
    int start = markers.length() - markers.stripLeading().length();
    String change = markers.substring(start).split(" ", 2)[0];
    int removedLines = change.replace("+", "").length();
    return Stream.concat(
            oldLines.stream().skip(start).limit(removedLines),
            newLines.stream().skip(start).limit(change.length() - removedLines))
        .toList();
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

  /// Returns true if these hunks only add lines to a file that was empty or missing.
  static boolean fillEmptyFile(List<Hunk> hunks) {
    return hunks.size() == 1
        && hunks.getFirst().oldStart() == 0
        && hunks.getFirst().oldLines().isEmpty();
  }

  /// Returns true if a patch line starts with a space, `+` or `-`, as every line of a hunk does.
  static boolean isHunkLine(String line) {
    return line.startsWith(" ") || isChangedLine(line);
  }

  static boolean isChangedLine(String line) {
    return line.startsWith("+") || line.startsWith("-");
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

  /// Converts text that was read as ISO-8859-1, with one character per byte, by decoding it as
  /// UTF-8.
  static String decodeUtf8(String bytes) {
    return new String(bytes.getBytes(ISO_8859_1), UTF_8);
  }

  /// Splits text into lines, and keeps their line ends.
  static List<String> splitLines(byte[] text) {
    return Arrays.stream(new String(text, ISO_8859_1).split("(?<=\n)"))
        .filter(line -> !line.isEmpty())
        .toList();
  }
}
