package org.asaman.report;

import static org.asaman.report.MarkdownBuilder.formatCodeSpan;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.gate.Outcome;

/// Formats the updates of a report as Markdown. Stopped updates come first, and passed ones are in
/// a collapsed section.
record UpdateMarkdownFormatter(VerificationReport report, MarkdownBuilder output) {
  private static final int MAX_STOP_LINES = 20;
  private static final int MAX_REMARKS = 6;
  private static final int MAX_FOLDED_ROWS = 100;
  private static final int WIDTH = 100;

  void appendStops() {
    appendEach(
        select(Outcome.STOPPED),
        row -> {
          List<String> cells = row.cells();
          output.appendParagraph(
              "### Stopped: " + formatCodeSpan(cells.get(1) + " " + cells.get(2)));
          output.appendParagraph(
              Stream.of(formatCell(cells.get(3)), formatCell(cells.get(4)), formatLink(row))
                  .filter(part -> !part.isEmpty())
                  .collect(Collectors.joining(", ")));
          output.appendCodeBlock(
              "text",
              new UpdateDetailFormatter(report, row, WIDTH, MAX_STOP_LINES)
                  .formatStops(MAX_STOP_LINES).stream()
                      .map(line -> line.replaceFirst("^  ", ""))
                      .toList());
        });
  }

  void appendRemarks() {
    appendList("Changes in the lock", UpdateRow::listChangeDetails);
    appendList("New", UpdateRow::listRemarks);
  }

  private void appendList(String heading, Function<UpdateRow, List<String>> items) {
    List<UpdateRow> rows =
        report.updates().stream().filter(row -> !items.apply(row).isEmpty()).toList();
    if (!rows.isEmpty()) {
      output.appendParagraph("### " + heading);
      appendEach(
          rows,
          row ->
              output.appendLine(
                  "- "
                      + formatCodeSpan(row.displayName())
                      + ": "
                      + ProblemFormatter.abbreviateList(
                          items.apply(row).stream().map(MarkdownBuilder::formatCodeSpan).toList(),
                          MAX_REMARKS)));
      output.appendLine("");
    }
  }

  void appendUnchecked() {
    List<UpdateRow> rows = select(Outcome.UNCHECKED);
    if (!rows.isEmpty()) {
      output.appendParagraph("### Unchecked");
      List<UpdateRow> folded = UpdateRow.listFolded(rows);
      if (folded.size() < rows.size()) {
        appendTable(
            rows.stream().filter(row -> folded.isEmpty() || !row.hasOnlyMachineCode()).toList(),
            "reason");
      }
      if (!folded.isEmpty()) {
        output.appendParagraph(
            "Machine code: "
                + ProblemFormatter.abbreviateList(
                    folded.stream().map(row -> formatCodeSpan(row.formatRelease())).toList(),
                    MAX_FOLDED_ROWS));
      }
    }
  }

  void appendPassed() {
    List<UpdateRow> rows = select(Outcome.PASSED);
    if (!rows.isEmpty()) {
      output.appendParagraph(
          "<details><summary>"
              + ProblemFormatter.pluralize(rows.size(), "update")
              + " passed</summary>");
      appendTable(rows, "commit");
      output.appendParagraph("</details>");
    }
  }

  private List<UpdateRow> select(Outcome outcome) {
    return report.updates().stream().filter(row -> row.outcome() == outcome).toList();
  }

  /// Appends the table, without the columns that are empty in every row.
  private void appendTable(List<UpdateRow> rows, String lastHeading) {
    Map<String, Function<UpdateRow, String>> columns = new LinkedHashMap<>();
    List<String> headings = List.of("package", "versions", "lines", lastHeading);
    headings.forEach(heading ->
        columns.put(heading, row -> formatCell(row.cells().get(headings.indexOf(heading) + 1))));
    columns.put("changes", UpdateMarkdownFormatter::formatLink);
    columns.values().removeIf(column -> rows.stream().map(column).allMatch(String::isEmpty));
    output.appendLine("| " + String.join(" | ", columns.keySet()) + " |");
    output.appendLine("|" + " --- |".repeat(columns.size()));
    appendEach(
        rows,
        row ->
            output.appendLine(
                columns.values().stream()
                    .map(column -> column.apply(row))
                    .collect(Collectors.joining(" | ", "| ", " |"))));
    output.appendLine("");
  }

  private void appendEach(List<UpdateRow> rows, Consumer<UpdateRow> append) {
    int shownCount = 0;
    while (shownCount < rows.size() && !output.isFull()) {
      append.accept(rows.get(shownCount++));
    }
    if (shownCount < rows.size()) {
      output.appendParagraph(
          "\nAnd " + (rows.size() - shownCount) + " more; the text report has them.");
    }
  }

  private static String formatLink(UpdateRow row) {
    return row.compareUrl().map(url -> "[compare](" + url + ")").orElse("");
  }

  /// Formats text as inline code for a table cell. A `|` is replaced by its Unicode escape, because
  /// it would end the cell even inside code, and Markdown renderers disagree on how to escape it.
  private static String formatCell(String untrustedText) {
    return untrustedText.isEmpty() ? "" : formatCodeSpan(untrustedText).replace("|", "\\u007c");
  }
}
