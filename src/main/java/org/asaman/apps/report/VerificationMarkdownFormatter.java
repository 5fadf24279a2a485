package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.proof.result.DiffPreviewSelector;
import org.asaman.proof.result.UpdateOutcome;
import org.asaman.proof.result.VerificationFinding;

/// Formats a verification report as Markdown, for a CI job summary or pull request comment.
/// Untrusted text is always formatted as code, so that it cannot inject links, mentions or HTML.
public final class VerificationMarkdownFormatter {
  /// Once the report has this many characters, the remaining failures are left out. This keeps the
  /// report well below GitHub's limit of 1 MiB for a job summary.
  private static final int SOFT_LIMIT_CHARS = 100_000;

  private static final int MAX_WHEELS = 40;
  private static final int MAX_FILES = 10;
  private static final int MAX_PREVIEW_LINES = 15;
  private static final Pattern BACKTICKS = Pattern.compile("`+");
  private final StringBuilder output = new StringBuilder();

  private VerificationMarkdownFormatter() {}

  public static String format(VerificationReport report) {
    VerificationMarkdownFormatter formatter = new VerificationMarkdownFormatter();
    formatter.appendParagraph(
        "## asaman "
            + report.command().subcommand()
            + ": "
            + formatVerdict(report)
            + (report.coverage().offline().isPresent() ? " offline" : ""));
    formatter.appendUpdateTable(report.updates());
    List<String> summary = new ArrayList<>(report.summaryWithHints());
    report.warnings().forEach(warning -> summary.add("warning: " + warning.oneLine()));
    formatter.appendCodeBlock("text", summary);
    formatter.appendStops(report);
    List<WheelsWithSameFindings> failures = report.mergeFailuresByRelease();
    int shownCount = 0;
    while (shownCount < Math.min(failures.size(), MAX_WHEELS)
        && formatter.output.length() < SOFT_LIMIT_CHARS) {
      formatter.appendFailure(failures.get(shownCount++), report);
    }
    if (shownCount < failures.size()) {
      formatter.appendParagraph(
          "And " + (failures.size() - shownCount) + " more; `--html FILE` shows all.");
    }
    report
        .formatMissingSdistSummary()
        .ifPresent(line -> formatter.appendParagraph(formatCodeSpan(line)));
    report.diffHint().ifPresent(formatter::appendHint);
    formatter.appendHints(VerificationFailureHints.forReport(report), report.isReview());
    formatter.appendVerifiedReleases(report.formatVerifiedReleases());
    if (report.isReview()) {
      formatter.appendWheelList(new ReviewSummaryFormatter(report.run()).listWheels());
    }
    return formatter.output.toString();
  }

  /// Never says "passed" if an update is unchecked.
  private static String formatVerdict(VerificationReport report) {
    List<UpdateRow> rows = report.updates();
    if (!report.passes()) {
      return report.isReview() && UpdateRow.count(rows, UpdateOutcome.STOPPED) > 0
          ? formatShare(rows, UpdateOutcome.STOPPED)
          : "failed";
    }
    if (!report.coverage().unreviewedFiles().isEmpty()) {
      return ProblemFormatter.pluralize(report.coverage().unreviewedFiles().size(), "file")
          + " not reviewed";
    }
    if (UpdateRow.count(rows, UpdateOutcome.UNCHECKED) > 0) {
      return formatShare(rows, UpdateOutcome.UNCHECKED);
    }
    return !report.isReview()
        ? "passed"
        : rows.isEmpty()
            ? "no updates"
            : ProblemFormatter.pluralize(rows.size(), "update") + " passed";
  }

  private static String formatShare(List<UpdateRow> rows, UpdateOutcome outcome) {
    return "%s of %s %s"
        .formatted(
            UpdateRow.count(rows, outcome),
            ProblemFormatter.pluralize(rows.size(), "update"),
            outcome);
  }

  private void appendUpdateTable(List<UpdateRow> rows) {
    if (rows.isEmpty()) {
      return;
    }
    output.append("| result | package | versions | commit | size | notes |\n");
    output.append("| --- | --- | --- | --- | --- | --- |\n");
    int shownCount = 0;
    while (shownCount < rows.size() && output.length() < SOFT_LIMIT_CHARS) {
      UpdateRow row = rows.get(shownCount++);
      List<String> cells = row.cells();
      output.append(
          "| %s | %s | %s | %s | %s | %s |\n"
              .formatted(
                  row.outcome() == UpdateOutcome.PASSED
                      ? row.outcome()
                      : "**" + row.outcome() + "**",
                  formatCell(cells.get(1)),
                  formatCell(cells.get(2)),
                  formatCell(cells.get(3))
                      + row.compareUrl().map(url -> " [compare](" + url + ")").orElse(""),
                  cells.get(4),
                  row.formatRemarks(/* isComplete= */ false).stream()
                      .map(VerificationMarkdownFormatter::formatCell)
                      .collect(Collectors.joining("<br>"))));
    }
    output.append('\n');
    if (shownCount < rows.size()) {
      appendParagraph("And " + (rows.size() - shownCount) + " more; the text report has them.");
    }
  }

  /// A pipe ends a cell even inside a code span, and renderers disagree on its escape.
  private static String formatCell(String untrustedText) {
    return untrustedText.isEmpty() ? "" : formatCodeSpan(untrustedText).replace("|", "\\u007c");
  }

  private void appendStops(VerificationReport report) {
    AcceptedEntryHints entryHints = new AcceptedEntryHints();
    for (UpdateRow row : report.updates()) {
      if (row.stops().isEmpty()) {
        continue;
      }
      if (output.length() > 2 * SOFT_LIMIT_CHARS) {
        appendParagraph("The text report has the other stopped updates.");
        return;
      }
      appendParagraph("### " + formatCodeSpan(row.displayName()) + ": stopped");
      row.stops().forEach(stop -> appendDetails(stop, report, Optional.of(row)));
      entryHints.forUpdate(row, report).ifPresent(this::appendHint);
    }
  }

  private void appendWheelList(List<String> wheels) {
    if (!wheels.isEmpty()) {
      appendParagraph("<details><summary>The wheels that were read</summary>");
      appendCodeBlock("text", wheels);
      appendParagraph("</details>");
    }
  }

  private void appendFailure(WheelsWithSameFindings group, VerificationReport report) {

    appendParagraph("### " + formatCodeSpan(group.subject()) + ": " + group.resultLabel());
    appendDetails(group, report, Optional.empty());
  }

  /// @param row the update that the failure belongs to, if it has a row
  private void appendDetails(
      WheelsWithSameFindings group, VerificationReport report, Optional<UpdateRow> row) {
    String location =
        Stream.concat(
                group.requirementLocation().map(LineLocation::toString).stream(),
                Stream.of(group.formatFileNames()))
            .filter(part -> !part.isEmpty())
            .map(VerificationMarkdownFormatter::formatCodeSpan)
            .collect(Collectors.joining(", "));
    if (!location.isEmpty()) {
      appendParagraph("In " + location);
    }
    group.formatRepositoryAndCommit().ifPresent(source -> appendParagraph(formatCodeSpan(source)));
    group
        .formatBuildHookNote()
        .ifPresent(buildHookNote -> appendParagraph(formatCodeSpan(buildHookNote)));
    List<VerificationFinding> findings = group.findings();
    if (group.needsFailureMessage()) {
      appendParagraph(formatCodeSpan(group.summaryWithoutHints()));
    }
    List<List<VerificationFinding>> findingGroups =
        VerificationFindingFormatter.groupByDirectory(findings);
    for (List<VerificationFinding> similarFindings :
        findingGroups.subList(0, Math.min(findingGroups.size(), MAX_FILES))) {
      VerificationFinding finding = similarFindings.getFirst();
      appendParagraph(formatCodeSpan(VerificationFindingFormatter.formatHeadline(similarFindings)));
      Optional<VerificationFinding> change =
          row.flatMap(update -> update.compareWithPrevious(finding));
      List<DiffPreviewSelector.Line> lines =
          DiffPreviewSelector.selectLines(change.orElse(finding), MAX_PREVIEW_LINES + 1);
      boolean isDiff = change.isPresent() || lines.stream().anyMatch(line -> !line.published());
      if (isDiff) {
        // As in a pull request, `+` marks what was added to the source.
        DiffSideLabels labels =
            change.isPresent()
                ? row.orElseThrow().versionLabels()
                : group.diffLabels().forFinding(finding);
        appendParagraph("(`-` " + labels.reference() + ", `+` " + labels.checked() + ")");
      }
      appendCodeBlock(
          isDiff ? "diff" : finding.path().endsWith(".py") ? "python" : "text",
          lines.stream()
              .limit(MAX_PREVIEW_LINES)
              .map(line -> (!isDiff ? "" : line.published() ? "+" : "-") + line.text())
              .toList());
      if (lines.size() > MAX_PREVIEW_LINES) {
        appendParagraph(
            "There are more lines; `asaman "
                + report.command().subcommand()
                + " -v` shows the file.");
      }
    }
    if (findingGroups.size() > MAX_FILES) {
      appendParagraph(
          formatCodeSpan(
              VerificationFindingFormatter.formatOmittedFiles(
                  findingGroups.stream().skip(MAX_FILES).flatMap(List::stream).toList())));
    }
    report.hintsFor(group).forEach(this::appendHint);
  }

  /// Appends a hint in backticks, so that a malicious file name in the hint cannot inject Markdown.
  private void appendHint(Hint hint) {
    if (hint instanceof Hint.Snippet(String text, List<String> lines)) {
      appendParagraph("Hint: " + formatCodeSpan(text));
      appendCodeBlock("text", lines);
    } else {
      appendParagraph("Hint: " + formatCodeSpan(hint.oneLine()));
    }
  }

  /// @param isReview true to leave out each rule's advice, which is about `asaman verify`
  private void appendHints(VerificationFailureHints hints, boolean isReview) {
    hints.fixes().forEach(this::appendHint);
    for (String id : hints.ruleIds()) {
      FindingTypeDocumentation rule = FindingTypeDocumentation.findById(id).orElseThrow();
      appendParagraph(
          "**"
              + id
              + "** (`"
              + FindingTypeDocumentation.formatManualLink(id)
              + "`): "
              + (isReview ? rule.meaning() : rule.meaningAndAdvice()));
    }
    hints.acceptHint().ifPresent(this::appendHint);
  }

  private void appendVerifiedReleases(List<String> releases) {
    if (!releases.isEmpty()) {
      appendParagraph("### Verified against their repositories");
      appendCodeBlock("text", releases.stream().limit(MAX_WHEELS).toList());
    }
    if (releases.size() > MAX_WHEELS) {
      appendParagraph("And " + (releases.size() - MAX_WHEELS) + " more; `--html FILE` shows all.");
    }
  }

  private void appendParagraph(String markdown) {
    output.append(markdown).append("\n\n");
  }

  private void appendCodeBlock(String language, List<String> lines) {
    StringBuilder body = new StringBuilder();
    int shownCount = 0;
    while (shownCount < lines.size() && body.length() < SOFT_LIMIT_CHARS / 2) {
      body.append(sanitizeLine(lines.get(shownCount++))).append('\n');
    }
    if (shownCount > 0) {
      String fence = createFence(body.toString(), 3);
      appendParagraph(fence + language + "\n" + body + fence);
    }
    if (shownCount < lines.size()) {
      appendParagraph(
          "And " + (lines.size() - shownCount) + " more lines; the text report has them.");
    }
  }

  private static String formatCodeSpan(String untrustedText) {
    String body = sanitizeLine(untrustedText);
    String fence = createFence(body, 1);
    return fence + " " + body + " " + fence;
  }

  /// Truncates and escapes an untrusted line for use in a Markdown code block.
  private static String sanitizeLine(String line) {
    // Break up long runs of backticks. The enclosing fence must be longer than any run, and
    // renderers limit the length of a fence.
    return DisplayTextSanitizer.escape(DisplayTextSanitizer.truncate(line, 2000))
        .replace("`".repeat(16), "`".repeat(15) + "\\u0060");
  }

  private static String createFence(String body, int minBackticks) {
    return "`"
        .repeat(
            BACKTICKS
                .matcher(body)
                .results()
                .mapToInt(backtickRun -> backtickRun.group().length() + 1)
                .reduce(minBackticks, Math::max));
  }
}
