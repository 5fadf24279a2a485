package org.asaman.report;

import static org.asaman.report.MarkdownBuilder.formatCodeSpan;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DiffPreviewSelector;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.gate.Outcome;
import org.asaman.gate.facts.VerificationFinding;

/// Formats a verification report as Markdown, for a CI job summary or pull request comment.
public final class VerificationMarkdownFormatter {
  private static final int MAX_WHEELS = 40;
  private static final int MAX_FILES = 10;
  private static final int MAX_PREVIEW_LINES = 15;

  private final MarkdownBuilder output = new MarkdownBuilder();

  private final VerificationReport report;

  private VerificationMarkdownFormatter(VerificationReport report) {
    this.report = report;
  }

  public static String format(VerificationReport report) {
    return new VerificationMarkdownFormatter(report).format();
  }

  private String format() {
    output.appendParagraph(
        "## asaman "
            + report.command().subcommand()
            + ": "
            + formatVerdict()
            + (report.coverage().offline().isPresent() ? " offline" : ""));
    UpdateMarkdownFormatter updates = new UpdateMarkdownFormatter(report, output);
    updates.appendStops();
    List<String> summary = new ArrayList<>(report.summaryWithHints());
    report.warnings().forEach(warning -> summary.add("warning: " + warning.oneLine()));
    output.appendCodeBlock("text", summary);

    List<WheelsWithSameFindings> failures = report.mergeFailuresByRelease();
    int shownCount = 0;
    while (shownCount < Math.min(failures.size(), MAX_WHEELS) && !output.isFull()) {
      appendFailure(failures.get(shownCount++));
    }
    appendOmittedCount(failures.size() - shownCount);
    report.formatMissingSdistSummary().ifPresent(output::appendCodeParagraph);
    updates.appendRemarks();
    updates.appendUnchecked();
    updates.appendPassed();
    report.listHintsOfStops().forEach(output::appendHint);
    report.diffHint().ifPresent(output::appendHint);
    appendHints(VerificationFailureHints.forReport(report));
    AcceptedEntryHints.forReport(report).forEach(output::appendHint);
    appendVerifiedReleases(report.formatVerifiedReleases());
    return output.toString();
  }

  /// Returns the result for the report's heading, such as `1 of 3 updates stopped`. The result is
  /// never `passed` if an update could not be checked.
  private String formatVerdict() {
    List<UpdateRow> rows = report.updates();
    if (!report.passes()) {
      return report.isReview() && UpdateRow.count(rows, Outcome.STOPPED) > 0
          ? formatShare(rows, Outcome.STOPPED)
          : "failed";
    }
    if (!report.coverage().unreviewedFiles().isEmpty()) {
      return ProblemFormatter.pluralize(report.coverage().unreviewedFiles().size(), "file")
          + " not reviewed";
    }
    if (UpdateRow.count(rows, Outcome.UNCHECKED) > 0) {
      return formatShare(rows, Outcome.UNCHECKED);
    }
    return !report.isReview()
        ? "passed"
        : rows.isEmpty()
            ? "no updates"
            : ProblemFormatter.pluralize(rows.size(), "update") + " passed";
  }

  private static String formatShare(List<UpdateRow> rows, Outcome outcome) {
    return "%s of %s %s"
        .formatted(
            UpdateRow.count(rows, outcome),
            ProblemFormatter.pluralize(rows.size(), "update"),
            outcome);
  }

  private void appendFailure(WheelsWithSameFindings group) {

    output.appendParagraph("### " + formatCodeSpan(group.subject()) + ": " + group.resultLabel());
    String location =
        Stream.concat(
                group.requirementLocation().map(LineLocation::toString).stream(),
                Stream.of(group.formatFileNames()))
            .filter(part -> !part.isEmpty())
            .map(MarkdownBuilder::formatCodeSpan)
            .collect(Collectors.joining(", "));
    if (!location.isEmpty()) {
      output.appendParagraph("In " + location);
    }
    group.formatRepositoryAndCommit().ifPresent(output::appendCodeParagraph);
    group.formatBuildHookRemark().ifPresent(output::appendCodeParagraph);
    List<VerificationFinding> findings = group.findings();
    if (group.needsFailureMessage()) {
      output.appendCodeParagraph(group.summaryWithoutHints());
    }
    List<List<VerificationFinding>> findingGroups =
        VerificationFindingFormatter.groupByDirectory(findings);
    for (List<VerificationFinding> similarFindings :
        findingGroups.subList(0, Math.min(findingGroups.size(), MAX_FILES))) {
      VerificationFinding finding = similarFindings.getFirst();
      output.appendCodeParagraph(VerificationFindingFormatter.formatHeadline(similarFindings));
      List<DiffPreviewSelector.Line> lines =
          DiffPreviewSelector.selectLines(finding, MAX_PREVIEW_LINES + 1);
      boolean isDiff = lines.stream().anyMatch(line -> !line.published());
      if (isDiff) {
        // As in a pull request, `+` marks what was added to the source.
        DiffSideLabels labels = group.diffLabels().forFinding(finding);
        output.appendParagraph("(`-` " + labels.reference() + ", `+` " + labels.checked() + ")");
      }
      output.appendCodeBlock(
          isDiff ? "diff" : finding.path().endsWith(".py") ? "python" : "text",
          lines.stream()
              .limit(MAX_PREVIEW_LINES)
              .map(line -> (!isDiff ? "" : line.published() ? "+" : "-") + line.text())
              .toList());
      if (lines.size() > MAX_PREVIEW_LINES) {
        output.appendParagraph(
            "There are more lines; `asaman "
                + report.command().subcommand()
                + " -v` shows the file.");
      }
    }
    if (findingGroups.size() > MAX_FILES) {
      output.appendCodeParagraph(
          VerificationFindingFormatter.formatOmittedFiles(
              findingGroups.stream().skip(MAX_FILES).flatMap(List::stream).toList()));
    }
    report.hintsFor(group).forEach(output::appendHint);
  }

  /// Appends the suggested fixes, and the manual's explanation of each type of finding. A review
  /// omits the explanations, whose advice applies only to `asaman verify`.
  private void appendHints(VerificationFailureHints hints) {
    hints.fixes().forEach(output::appendHint);
    for (String id : report.isReview() ? Set.<String>of() : hints.ruleIds()) {
      FindingTypeDocumentation rule = FindingTypeDocumentation.findById(id).orElseThrow();
      String link = FindingTypeDocumentation.formatManualLink(id);
      output.appendParagraph("**%s** (`%s`): %s".formatted(id, link, rule.meaningAndAdvice()));
    }
    hints.acceptHint().ifPresent(output::appendHint);
  }

  private void appendVerifiedReleases(List<String> releases) {
    if (!releases.isEmpty()) {
      output.appendParagraph("### Verified against their repositories");
      output.appendCodeBlock("text", releases.stream().limit(MAX_WHEELS).toList());
    }
    appendOmittedCount(releases.size() - MAX_WHEELS);
  }

  private void appendOmittedCount(int count) {
    if (count > 0) {
      output.appendParagraph("And " + count + " more; `--html FILE` shows all.");
    }
  }
}
