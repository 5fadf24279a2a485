package org.asaman.check.compare.diff;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.text.TextDecoder;
import org.asaman.gate.facts.ArchiveDifference;

/// Compares two text files line by line.
public final class TextLineComparer {
  private static final int MAX_TEXT_BYTES = 8 << 20;
  private static final int MAX_LINES_TO_ALIGN = 4000;
  private static final int MAX_DIFF_LINES = 50;
  private static final int CONTEXT_LINES = 3;

  private TextLineComparer() {}

  /// Returns the line differences between two versions of a text file.
  static List<ArchiveDifference> compare(String pathInArchive, byte[] left, byte[] right)
      throws IOException {
    return compareLines(pathInArchive, decodeText(left), decodeText(right));
  }

  /// Compares two files line by line, treating CRLF as LF. Returns an empty list if either file is
  /// not text.
  public static List<ArchiveDifference> compareIgnoringLineEndings(
      String pathInArchive, byte[] left, byte[] right) {
    return ExceptionTranslator.tryRead(() ->
            compareLines(
                pathInArchive,
                decodeText(left).replace("\r\n", "\n"),
                decodeText(right).replace("\r\n", "\n")))
        .orElse(List.of());
  }

  private static List<ArchiveDifference> compareLines(
      String pathInArchive, String left, String right) {
    List<String> leftLines = List.of(left.split("\n", -1));
    List<String> rightLines = List.of(right.split("\n", -1));
    PerFileDifferenceCollector differences =
        new PerFileDifferenceCollector(pathInArchive, ArchiveDifference.Kind.TEXT);
    if (leftLines.size() == rightLines.size()) {
      for (int i = 0; i < leftLines.size(); i++) {
        if (!leftLines.get(i).equals(rightLines.get(i))) {
          differences.add("line " + (i + 1), leftLines.get(i), rightLines.get(i));
        }
      }
    } else {
      for (List<String> hunk : computeHunks(leftLines, rightLines)) {
        differences.add(
            formatLineRange(hunk),
            findFirstChangedLine('-', hunk),
            findFirstChangedLine('+', hunk),
            truncateDiff(hunk));
      }
    }
    return differences.finish("lines");
  }

  /// Decodes UTF-8 text. Throws if the content is too large, is malformed or contains a NUL
  /// character.
  static String decodeText(byte[] content) throws IOException {
    if (content.length > MAX_TEXT_BYTES) {
      throw new IOException("is too long for a text");
    }
    return TextDecoder.tryDecodeUtf8(content)
        .filter(text -> text.indexOf('\0') < 0)
        .orElseThrow(() -> new IOException("is not UTF-8 text"));
  }

  /// Returns the unified diff of two strings, truncated after [#MAX_DIFF_LINES] lines.
  static List<String> formatUnifiedDiff(String left, String right) {
    return truncateDiff(
        computeHunks(List.of(left.split("\n", -1)), List.of(right.split("\n", -1))).stream()
            .flatMap(List::stream)
            .toList());
  }

  /// Returns a unified diff that is never truncated.
  static List<String> formatCompleteDiff(List<String> left, List<String> right) {
    List<String> lines =
        UnifiedDiffUtils.generateUnifiedDiff(
            "", "", left, LineAligner.align(left, right), CONTEXT_LINES);
    return left.equals(right) ? List.of() : lines.subList(2, lines.size());
  }

  /// Returns the text of the first removed (`-`) or added (`+`) line of a diff, or an empty string
  /// if there is none.
  static String findFirstChangedLine(char sign, List<String> diff) {
    return diff.stream()
        .filter(line -> line.charAt(0) == sign)
        .map(line -> line.substring(1))
        .findFirst()
        .orElse("");
  }

  private static List<List<String>> computeHunks(List<String> left, List<String> right) {
    List<String> lines =
        UnifiedDiffUtils.generateUnifiedDiff(
            "", "", left, computePatch(left, right), CONTEXT_LINES);
    List<List<String>> hunks = new ArrayList<>();
    for (String line : lines.subList(Math.min(2, lines.size()), lines.size())) {
      if (line.startsWith("@@")) {
        hunks.add(new ArrayList<>());
      }
      hunks.getLast().add(line);
    }
    return hunks;
  }

  /// Computes the diff between two lists of lines.
  private static Patch<String> computePatch(List<String> left, List<String> right) {
    Patch<String> patch = replaceChangedRange(left, right);
    AbstractDelta<String> range = patch.getDeltas().getFirst();
    // Diffing a longer range would be too slow, so report the whole range as one change.
    return range.getSource().size() + range.getTarget().size() <= MAX_LINES_TO_ALIGN
        ? DiffUtils.diff(left, right)
        : patch;
  }

  /// Returns a diff with one change, which reaches from the first to the last line that differs.
  static Patch<String> replaceChangedRange(List<String> left, List<String> right) {
    int minLineCount = Math.min(left.size(), right.size());
    int commonPrefixLines = 0;
    while (commonPrefixLines < minLineCount
        && left.get(commonPrefixLines).equals(right.get(commonPrefixLines))) {
      commonPrefixLines++;
    }
    int commonSuffixLines = 0;
    while (commonSuffixLines < minLineCount - commonPrefixLines
        && left.get(left.size() - 1 - commonSuffixLines)
            .equals(right.get(right.size() - 1 - commonSuffixLines))) {
      commonSuffixLines++;
    }
    List<String> removedLines = left.subList(commonPrefixLines, left.size() - commonSuffixLines);
    List<String> addedLines = right.subList(commonPrefixLines, right.size() - commonSuffixLines);
    Patch<String> patch = new Patch<>();
    patch.addDelta(
        new ChangeDelta<>(
            new Chunk<>(commonPrefixLines, removedLines),
            new Chunk<>(commonPrefixLines, addedLines)));
    return patch;
  }

  /// Returns the range of lines that a hunk changes in the left file, such as `lines 3-7`.
  private static String formatLineRange(List<String> hunk) {
    int lineNumber = Integer.parseInt(hunk.getFirst().replaceFirst("@@ -(\\d+).*", "$1"));
    int firstChangedLine = 0;
    int lastChangedLine = 0;
    for (String diffLine : hunk.subList(1, hunk.size())) {
      boolean isAdded = diffLine.charAt(0) == '+';
      if (diffLine.charAt(0) != ' ') {
        firstChangedLine = firstChangedLine == 0 ? lineNumber : firstChangedLine;
        lastChangedLine = isAdded ? Math.max(lastChangedLine, lineNumber - 1) : lineNumber;
      }
      lineNumber += isAdded ? 0 : 1;
    }
    return lastChangedLine <= firstChangedLine
        ? "line " + firstChangedLine
        : "lines " + firstChangedLine + "-" + lastChangedLine;
  }

  /// Whether the hunk of a difference has more lines than it shows.
  public static boolean isTruncated(ArchiveDifference difference) {
    return difference.lines().size() > MAX_DIFF_LINES;
  }

  private static List<String> truncateDiff(List<String> lines) {
    List<String> truncatedLines =
        new ArrayList<>(lines.subList(0, Math.min(lines.size(), MAX_DIFF_LINES)));
    if (truncatedLines.size() < lines.size()) {
      truncatedLines.add("…");
    }
    return truncatedLines;
  }
}
