package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// Lays out the rows of updates as text.
record UpdateTable(List<Integer> columnWidths, int maxWidth) {
  private static final String GAP = "  ";

  /// Aligns the columns as far as that pushes no further row onto a second line.
  static UpdateTable fit(List<UpdateRow> rows, int maxWidth) {
    List<List<String>> cells = rows.stream().map(UpdateRow::cells).toList();
    // Each column is as wide as this share of its cells needs.
    return DoubleStream.of(1, 0.9, 0.75, 0.5, 0.25, 0)
        .mapToObj(share -> new UpdateTable(computeWidths(cells, share), maxWidth))
        .min(
            Comparator.comparingInt(
                table -> cells.stream().mapToInt(row -> table.format(row).size()).sum()))
        .orElseThrow();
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

  /// Returns one line, or more if the cells do not fit. A long cell takes the padding of the next.
  List<String> format(List<String> cells) {
    List<String> lines = new ArrayList<>(List.of(cells.getFirst()));
    int start = 0;
    for (int column = 1; column < cells.size(); column++) {
      start += columnWidths.get(column - 1) + GAP.length();
      String line = lines.getLast() + GAP;
      String cell = cells.get(column);
      if (cell.isEmpty()) {
        continue;
      }
      int padding = lines.size() == 1 ? Math.max(0, start - line.length()) : 0;
      if (column > 1 && line.length() + padding + cell.length() > maxWidth) {
        lines.add(" ".repeat(columnWidths.getFirst()) + GAP + cell);
      } else {
        lines.set(lines.size() - 1, line + " ".repeat(padding) + cell);
      }
    }
    return lines;
  }
}
