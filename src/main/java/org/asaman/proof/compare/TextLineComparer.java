package org.asaman.proof.compare;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.proof.model.ArchiveDifference;

/// Texts, line by line.
public final class TextLineComparer {
  private static final int MOST_BYTES = 8 << 20;
  private static final int MOST_LINES_TO_ALIGN = 4000;
  private static final int MOST_DETAIL = 50;
  private static final int CONTEXT = 3;

  private TextLineComparer() {}

  /// One difference for each changed line or, where lines came or went, for each hunk of a unified
  /// diff.
  static List<ArchiveDifference> compare(String member, byte[] left, byte[] right)
      throws IOException {
    return differences(member, text(left), text(right));
  }

  /// The same, with CRLF read as LF. Empty unless both files are texts.
  public static List<ArchiveDifference> ignoringLineEnds(String member, byte[] left, byte[] right) {
    return ExceptionTranslator.tryRead(() ->
            differences(
                member, text(left).replace("\r\n", "\n"), text(right).replace("\r\n", "\n")))
        .orElse(List.of());
  }

  private static List<ArchiveDifference> differences(String member, String left, String right) {
    List<String> leftLines = List.of(left.split("\n", -1));
    List<String> rightLines = List.of(right.split("\n", -1));
    PerFileDifferenceCollector found =
        new PerFileDifferenceCollector(member, ArchiveDifference.Kind.TEXT);
    if (leftLines.size() == rightLines.size()) {
      for (int i = 0; i < leftLines.size(); i++) {
        if (!leftLines.get(i).equals(rightLines.get(i))) {
          found.add("line " + (i + 1), leftLines.get(i), rightLines.get(i));
        }
      }
    } else {
      for (List<String> hunk : hunks(leftLines, rightLines)) {
        found.add(place(hunk), first('-', hunk), first('+', hunk), cut(hunk));
      }
    }
    return found.list("lines");
  }

  /// UTF-8 without a NUL.
  static String text(byte[] content) throws IOException {
    if (content.length > MOST_BYTES) {
      throw new IOException("is too long for a text");
    }
    String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
    if (text.indexOf('\0') >= 0) {
      throw new IOException("has a NUL");
    }
    return text;
  }

  /// The lines of a unified diff that say what became of one text.
  static List<String> diff(String left, String right) {
    return cut(
        hunks(List.of(left.split("\n", -1)), List.of(right.split("\n", -1))).stream()
            .flatMap(List::stream)
            .toList());
  }

  /// The first line of a diff that was removed (`-`) or added (`+`).
  static String first(char sign, List<String> diff) {
    return diff.stream()
        .filter(line -> line.charAt(0) == sign)
        .map(line -> line.substring(1))
        .findFirst()
        .orElse("");
  }

  private static List<List<String>> hunks(List<String> left, List<String> right) {
    List<String> lines =
        UnifiedDiffUtils.generateUnifiedDiff("", "", left, patch(left, right), CONTEXT);
    List<List<String>> hunks = new ArrayList<>();
    for (String line : lines.subList(Math.min(2, lines.size()), lines.size())) {
      if (line.startsWith("@@")) {
        hunks.add(new ArrayList<>());
      }
      hunks.getLast().add(line);
    }
    return hunks;
  }

  /// What is too long to be aligned is one change, from the first line that differs to the last.
  private static Patch<String> patch(List<String> left, List<String> right) {
    int shorter = Math.min(left.size(), right.size());
    int start = 0;
    while (start < shorter && left.get(start).equals(right.get(start))) {
      start++;
    }
    int end = 0;
    while (end < shorter - start
        && left.get(left.size() - 1 - end).equals(right.get(right.size() - 1 - end))) {
      end++;
    }
    List<String> removed = left.subList(start, left.size() - end);
    List<String> added = right.subList(start, right.size() - end);
    if (removed.size() + added.size() <= MOST_LINES_TO_ALIGN) {
      return DiffUtils.diff(left, right);
    }
    Patch<String> patch = new Patch<>();
    patch.addDelta(new ChangeDelta<>(new Chunk<>(start, removed), new Chunk<>(start, added)));
    return patch;
  }

  /// The lines of the left text from the first change of a hunk to the last.
  private static String place(List<String> hunk) {
    int line = Integer.parseInt(hunk.getFirst().replaceFirst("@@ -(\\d+).*", "$1"));
    int from = 0;
    int to = 0;
    for (String text : hunk.subList(1, hunk.size())) {
      boolean added = text.charAt(0) == '+';
      if (text.charAt(0) != ' ') {
        from = from == 0 ? line : from;
        to = added ? Math.max(to, line - 1) : line;
      }
      line += added ? 0 : 1;
    }
    return to <= from ? "line " + from : "lines " + from + "-" + to;
  }

  private static List<String> cut(List<String> lines) {
    List<String> most = new ArrayList<>(lines.subList(0, Math.min(lines.size(), MOST_DETAIL)));
    if (most.size() < lines.size()) {
      most.add("…");
    }
    return most;
  }
}
