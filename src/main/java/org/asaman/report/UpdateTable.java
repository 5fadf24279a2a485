package org.asaman.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Lays out the table of package updates as aligned text, with one line for each update.
record UpdateTable(List<Integer> columnWidths, int maxWidth) {
  private static final String GAP = "  ";
  private static final String CONTINUATION_INDENT = "    ";

  /// Chooses the column widths with which the most rows are aligned and fit within `maxWidth`.
  ///
  /// @param rows the [cells][UpdateRow#cells] of each row
  static UpdateTable fit(List<List<String>> rows, int maxWidth) {
    // One long cell should not widen its column for all rows. So try columns that are wide enough
    // for 100% of their cells, then for 95% and so on.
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

  /// Formats a row within `maxWidth`. A row that is too wide first gets less padding. If that is
  /// not enough, its last cells continue on the next line, so that no fact is lost.
  List<String> format(List<String> cells) {
    for (int count = cells.size(); ; count--) {
      List<String> first = cells.subList(0, count);
      Optional<String> line =
          Stream.of(pad(first), padFirst(2, first), padFirst(1, first))
              .filter(text -> text.length() <= maxWidth || first.size() == 1)
              .findFirst();
      if (line.isPresent()) {
        String rest =
            cells.stream()
                .skip(count)
                .filter(cell -> !cell.isEmpty())
                .collect(Collectors.joining("; "));
        List<String> lines = new ArrayList<>(List.of(line.get()));
        if (!rest.isEmpty()) {
          lines.addAll(LineWrapper.wrapProse(CONTINUATION_INDENT + rest, maxWidth));
        }
        return lines;
      }
    }
  }

  private String padFirst(int columnCount, List<String> cells) {
    List<Integer> widths = new ArrayList<>(columnWidths);
    Collections.fill(widths.subList(columnCount, widths.size()), 0);
    return new UpdateTable(widths, maxWidth).pad(cells);
  }

  /// Joins the cells, with spaces that align each one with its column. After a cell that is too
  /// long, the next cells get less padding until the row is aligned again.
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
