package org.asaman.build.source.patch;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Message;

/// Shows a hunk that does not match, together with the most similar lines of the source.
final class HunkConflictFormatter {
  private static final int MAX_SHOWN_LINES = 24;
  private static final int MAX_LINE_CHARS = 200;

  private HunkConflictFormatter() {}

  /// @param number the 1-based number of the hunk in its file
  static Message describe(String path, int number, Hunk hunk, List<String> source) {
    List<String> oldLines = first(hunk.oldLines(), Hunk.MAX_COMPARED_LINES);
    int start = hunk.findMostSimilar(source);
    int equalLines = Hunk.commonLength(oldLines, source.subList(start, source.size()));
    int hiddenLines = Math.max(0, equalLines - MAX_SHOWN_LINES / 2);
    List<String> shownOldLines =
        first(oldLines.subList(hiddenLines, oldLines.size()), MAX_SHOWN_LINES);

    List<String> output = new ArrayList<>(List.of("the hunk, for line " + hunk.oldStart() + ":"));
    output.addAll(
        formatHunk(oldLines, first(hunk.newLines(), Hunk.MAX_COMPARED_LINES), hiddenLines));
    output.add("the source:");
    for (int index = start + hiddenLines;
        index < Math.min(source.size(), start + hiddenLines + shownOldLines.size());
        index++) {
      output.add(
          "%s%5d %s"
              .formatted(
                  index == start + equalLines ? ">" : " ", index + 1, display(source.get(index))));
    }
    Message message =
        Message.of(
                "hunk %d does not match '%s' at line %d"
                    .formatted(number, path, start + equalLines + 1))
            .withOutput(output);
    if (equalLines < oldLines.size()
        && start + equalLines < source.size()
        && oldLines.get(equalLines).strip().equals(source.get(start + equalLines).strip())) {
      message = message.withDetail("that line differs only in its white space or its line end");
    }
    return hasAddedLines(hunk, source)
        ? message.withDetail("the source has each line that this hunk adds, so it may have the fix")
        : message;
  }

  /// Formats the hunk as a diff, from the old line `firstLine` on, and aligned with the source.
  private static List<String> formatHunk(
      List<String> oldLines, List<String> newLines, int firstLine) {
    List<String> output = new ArrayList<>();
    for (AbstractDelta<String> delta :
        DiffUtils.diff(oldLines, newLines, /* includeEqualParts= */ true).getDeltas()) {
      List<String> before = delta.getSource().getLines();
      boolean isContext = before.equals(delta.getTarget().getLines());
      int hiddenLines = firstLine - delta.getSource().getPosition();
      before.stream()
          .skip(Math.max(0, hiddenLines))
          .forEach(line -> output.add((isContext ? "       " : "     - ") + display(line)));
      if (!isContext && hiddenLines <= before.size()) {
        delta.getTarget().getLines().forEach(line -> output.add("     + " + display(line)));
      }
    }
    return first(output, 2 * MAX_SHOWN_LINES);
  }

  private static boolean hasAddedLines(Hunk hunk, List<String> source) {
    Set<String> addedLines = stripped(hunk.newLines());
    addedLines.removeAll(stripped(hunk.oldLines()));
    return !addedLines.isEmpty() && stripped(source).containsAll(addedLines);
  }

  private static Set<String> stripped(List<String> lines) {
    return lines.stream()
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static String display(String line) {
    return DisplayTextSanitizer.truncate(
        Hunk.decodeUtf8(line).stripTrailing().replace("\t", "    "), MAX_LINE_CHARS);
  }

  private static List<String> first(List<String> lines, int count) {
    return lines.subList(0, Math.min(count, lines.size()));
  }
}
