package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// Lays out the rows of updates as text.
record UpdateTable(List<Integer> columnWidths, int maxWidth) {
  private static final String GAP = "  ";

  /// Chooses the widths at which most rows are aligned, and fit on one line.
  static UpdateTable fit(List<UpdateRow> rows, int maxWidth) {
    List<List<String>> cells = rows.stream().map(UpdateRow::cells).toList();
    // Each column is as wide as this share of its cells needs.
    return DoubleStream.of(1, 0.95, 0.9, 0.8, 0.7, 0.5)
        .mapToObj(share -> new UpdateTable(computeWidths(cells, share), maxWidth))
        .max(Comparator.comparingLong(table -> cells.stream().filter(table::isAligned).count()))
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

  /// Returns one line if the cells fit, without their padding if need be, and otherwise more.
  List<String> format(List<String> cells) {
    String paddedLine = pad(cells);
    if (paddedLine.length() <= maxWidth) {
      return List.of(paddedLine);
    }
    List<String> lines = new ArrayList<>(List.of(pad(cells.subList(0, 2))));
    for (String cell : cells.subList(2, cells.size())) {
      if (lines.getLast().length() + GAP.length() + cell.length() <= maxWidth) {
        lines.add(lines.removeLast() + GAP + cell);
      } else if (!cell.isEmpty()) {
        lines.add(" ".repeat(columnWidths.getFirst()) + GAP + cell);
      }
    }
    return lines.stream().map(String::stripTrailing).toList();
  }

  /// Starts each cell at its column. A cell that is too long takes the padding of the next ones.
  private String pad(List<String> cells) {
    StringBuilder line = new StringBuilder(cells.getFirst());
    int start = 0;
    for (int column = 1; column < cells.size(); column++) {
      start += columnWidths.get(column - 1) + GAP.length();
      line.repeat(' ', Math.max(GAP.length(), start - line.length())).append(cells.get(column));
    }
    return line.toString().stripTrailing();
  }
}
