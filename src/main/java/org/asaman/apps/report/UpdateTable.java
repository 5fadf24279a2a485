package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;

/// Lays out the rows of updates as text, with one line for each.
record UpdateTable(List<Integer> columnWidths, int maxWidth) {
  private static final String GAP = "  ";
  private static final int VERSIONS_COLUMN = 2;
  private static final int SIZE_COLUMN = 3;
  private static final int REASON_COLUMN = 4;

  /// Chooses the column widths that align the most rows.
  ///
  /// @param rows the [cells][UpdateRow#cells] of each row
  static UpdateTable fit(List<List<String>> rows, int maxWidth) {
    // Try widths that fit 100% of the cells, then 95% and so on, and keep the best.
    return DoubleStream.of(1, 0.95, 0.9, 0.8, 0.7, 0.5)
        .mapToObj(share -> new UpdateTable(computeWidths(rows, share), maxWidth))
        .max(Comparator.comparingLong(table -> rows.stream().filter(table::isAligned).count()))
        .orElseThrow();
  }

  private boolean isAligned(List<String> cells) {
    return pad(cells).length() <= maxWidth
        && IntStream.range(0, cells.size() - 1)
            .allMatch(column -> cells.get(column).length() <= columnWidths.get(column));
  }

  private static List<Integer> computeWidths(List<List<String>> rows, double share) {
    return IntStream.range(0, rows.getFirst().size())
        .mapToObj(column ->
            rows.stream()
                .map(row -> row.get(column).length())
                .sorted()
                .toList()
                .get((int) ((rows.size() - 1) * (column == 0 ? 1 : share))))
        .toList();
  }

  /// Formats a row. If it is too wide, drops in turn its second reason, its padding, its size and
  /// its old version, and finally truncates it.
  String format(List<String> cells) {
    List<String> brief = edit(cells, REASON_COLUMN, ", .*", "");
    List<String> withoutSize = edit(brief, SIZE_COLUMN, ".+", "");
    String shortest = padFirst(1, edit(withoutSize, VERSIONS_COLUMN, ".* -> ", "-> "));
    return Stream.of(
            pad(cells),
            padFirst(2, cells),
            pad(brief),
            padFirst(2, brief),
            padFirst(1, brief),
            padFirst(1, withoutSize),
            shortest)
        .filter(line -> line.length() <= maxWidth)
        .findFirst()
        .orElseGet(() -> DisplayTextSanitizer.truncate(shortest, Math.max(1, maxWidth - 1)));
  }

  private static List<String> edit(
      List<String> cells, int column, String regex, String replacement) {
    List<String> copy = new ArrayList<>(cells);
    copy.set(column, cells.get(column).replaceFirst(regex, replacement));
    return copy;
  }

  private String padFirst(int columnCount, List<String> cells) {
    List<Integer> widths = new ArrayList<>(columnWidths);
    Collections.fill(widths.subList(columnCount, widths.size()), 0);
    return new UpdateTable(widths, maxWidth).pad(cells);
  }

  /// Starts each cell at its column. A cell that is too long takes the padding of the next ones.
  private String pad(List<String> cells) {
    StringBuilder line = new StringBuilder(cells.getFirst());
    int start = 0;
    for (int column = 1; column < cells.size(); column++) {
      int width = columnWidths.get(column - 1);
      start += width == 0 ? 0 : width + GAP.length();
      if (!cells.get(column).isEmpty()) {
        line.repeat(' ', Math.max(GAP.length(), start - line.length())).append(cells.get(column));
      }
    }
    return line.toString();
  }
}
