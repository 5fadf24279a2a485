package org.asaman.report;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DiffPreviewSelector;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.gate.Outcome;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;

/// Prints a verification report as plain text: the summary, followed by each failing wheel.
///
/// @param showsEntries whether to print the text to paste into `asaman-accepted.toml` to accept the
///   stopped updates
public record VerificationReportTextPrinter(
    TextReportSink output, boolean quiet, boolean verbose, boolean showsEntries) {
  private static final String INDENT = "  ";
  private static final int MAX_WHEELS = 40;
  private static final int MAX_LOG_LINES = 5;
  private static final int MAX_PREVIEW_LINES = 3;
  private static final int MAX_LOW_RISK_FILES = 3;
  private static final int MAX_HIGH_RISK_FILES = 10;
  private static final int MAX_LISTED_COMMITS = 5;
  private static final int MAX_VERBOSE_ROW_LINES = 60;

  /// The maximum line width of the table of updates, and of all output of `asaman review`.
  public static final int MAX_ROW_WIDTH = 80;

  public VerificationReportTextPrinter(TextReportSink output, boolean quiet, boolean verbose) {
    this(output, quiet, verbose, /* showsEntries= */ false);
  }

  public void print(VerificationReport report) {
    List<WheelsWithSameFindings> failures = report.mergeFailuresByRelease();
    if (report.isReview()) {
      printUpdates(report);
    }
    // Only the summary explains an error in the inputs of the run.
    if (!quiet || report.hasInputError()) {
      report.summaryLines().forEach(output.prose());
      List<String> verifiedReleases = report.formatVerifiedReleases();
      if (!verbose && verifiedReleases.size() <= MAX_LISTED_COMMITS) {
        verifiedReleases.forEach(output.prose());
      }
      report.summaryHints().forEach(output.hint());
    }
    if (!report.isReview()) {
      printUpdates(report);
    }
    if (!quiet && !(report.updates().isEmpty() ? report.failures() : failures).isEmpty()) {
      printProse("");
    }
    printFailures(report, failures);
    report.listHintsOfStops().forEach(output.hint());
    if (!quiet) {
      printGeneralHints(report);
    }
    printEntries(report);
    if (verbose) {
      if (report.isReview()) {
        report.listReadFiles().forEach(this::printProse);
      }
      SkippedPackagesFormatter.describeSkippedItems(report.coverage())
          .forEach((reason, description) -> {
            printParagraph("skipped: " + description);
            report.coverage().skippedNames(reason).forEach(name -> printProse("  " + name));
          });
      Map<VerificationFinding, String> firstFileByFinding = new HashMap<>();
      report.describeComparisons().forEach(detail -> printDetail(detail, firstFileByFinding));
    }
  }

  private void printFailures(VerificationReport report, List<WheelsWithSameFindings> failures) {
    int subjectWidth =
        failures.stream().mapToInt(group -> group.subject().length()).reduce(1, Math::max);
    List<WheelsWithSameFindings> shownFailures =
        verbose ? failures : failures.stream().limit(MAX_WHEELS).toList();
    int labelWidth =
        shownFailures.stream()
            .mapToInt(group -> group.resultLabel().toString().length())
            .reduce(9, Math::max);
    String headingFormat = "%-" + labelWidth + "s %-" + Math.min(subjectWidth, 40) + "s  ";
    for (int i = 0; i < shownFailures.size(); i++) {
      WheelsWithSameFindings group = shownFailures.get(i);
      printFailure(report, group, headingFormat.formatted(group.resultLabel(), group.subject()));
      // Consecutive failures with the same advice share one copy of it.
      boolean isLast = i == shownFailures.size() - 1;
      List<Hint> hints = report.hintsFor(group);
      if (isLast || !hints.equals(report.hintsFor(shownFailures.get(i + 1)))) {
        hints.forEach(output.hint());
        if (!isLast) {
          printProse("");
        }
      }
    }
    if (failures.size() > shownFailures.size()) {
      printProse("and " + (failures.size() - MAX_WHEELS) + " more");
      output.hint().accept(Hint.of("to list all failures, pass `-v`"));
    }
    report
        .formatMissingSdistSummary()
        .ifPresent(line ->
            printProse(
                ("%-" + labelWidth + "s %s").formatted(VerificationResultLabel.UNKNOWN, line)));
  }

  /// Prints the table of updates for `asaman sync`, and its other stops. Unlike [#print], omits the
  /// hints that suggest running `asaman verify`.
  public void printUpdatesOfSync(VerificationReport report) {
    printUpdates(report);
    printFailures(report, report.mergeFailuresByRelease());
    report.listHintsOfStops().forEach(output.hint());
    report.diffHint().ifPresent(output.hint());
    VerificationFailureHints.suggestRepositorySettings(report).forEach(output.hint());
    printEntries(report);
  }

  /// Prints a row for each update, and their totals. If `quiet`, prints only the stopped ones.
  private void printUpdates(VerificationReport report) {
    List<UpdateRow> rows =
        report.updates().stream()
            .filter(row -> !quiet || row.outcome() == Outcome.STOPPED)
            .toList();
    if (rows.isEmpty()) {
      return;
    }
    int width = Math.min(output.width(), MAX_ROW_WIDTH);
    List<UpdateRow> folded = verbose ? List.of() : UpdateRow.listFolded(rows);
    UpdateTable table = UpdateTable.fit(rows.stream().map(UpdateRow::cells).toList(), width);
    for (UpdateRow row : rows) {
      if (!folded.isEmpty() && row.hasOnlyMachineCode()) {
        if (row.displayName().equals(folded.getFirst().displayName())) {
          printProse(
              row.outcome()
                  + "  machine code: "
                  + folded.stream()
                      .map(UpdateRow::formatRelease)
                      .collect(Collectors.joining(", ")));
        }
        continue;
      }
      table.format(row.cells()).forEach(this::printVerbatim);
      row.listChangeDetails().forEach(detail -> printProse(INDENT + detail));
      new UpdateDetailFormatter(
              report,
              row,
              width,
              verbose ? MAX_VERBOSE_ROW_LINES : UpdateDetailFormatter.SHORT_LINES)
          .format()
          .forEach(this::printVerbatim);
      if (verbose) {
        row.listAcceptanceReasons().forEach(reason -> printProse(INDENT + "accepted: " + reason));
        UpdatedFilesFormatter.formatLines(row.files()).forEach(line -> printProse(INDENT + line));
      }
    }
    if (!quiet) {
      printProse(UpdateRow.formatTotals(rows));
    }
  }

  private void printEntries(VerificationReport report) {
    if (showsEntries) {
      AcceptedEntryHints.forReport(report).forEach(output.hint());
    }
  }

  private void printParagraph(String line) {
    printProse("");
    printProse(line);
  }

  private void printProse(String text) {
    output.prose().accept(text);
  }

  private void printVerbatim(String line) {
    output.verbatim().accept(line);
  }

  private void printFailure(
      VerificationReport report, WheelsWithSameFindings group, String heading) {
    Message message = group.message();
    if (heading.length() + message.summary().length() <= output.width()) {
      printProse(heading + message.summary());
    } else {
      printVerbatim(heading.stripTrailing());
      printProse(INDENT + message.summary());
    }

    message.causes().forEach(cause -> printProse(INDENT + "cause: " + cause));
    // After a cause, the end of a log is enough. `--verbose` shows the rest among the details.
    int skippedLines =
        message.causes().isEmpty() ? 0 : Math.max(0, message.output().size() - MAX_LOG_LINES);
    message.output().stream().skip(skippedLines).forEach(line -> printProse(INDENT + "| " + line));
    message.details().forEach(detail -> printProse(INDENT + detail));
    if (report.hasOtherWheelsInRelease(group.artifact()) && !group.formatFileNames().isEmpty()) {
      printProse(INDENT + "in " + group.formatFileNames());
    }
    printFindings(group);
    group.formatBuildHookRemark().ifPresent(remark -> printProse(INDENT + remark));
    group.formatRepositoryAndCommit().ifPresent(source -> printProse(INDENT + source));
  }

  private void printGeneralHints(VerificationReport report) {
    VerificationFailureHints advice = VerificationFailureHints.forReport(report);
    List<Hint> hints =
        new ArrayList<>(report.diffHint().filter(_ -> report.hasRoomForHint()).stream().toList());
    hints.addAll(advice.fixes());
    if (!verbose
        && report.failures().stream()
            .flatMap(group -> group.findings().stream())
            .anyMatch(finding -> finding.findWait().isEmpty())) {
      hints.add(Hint.of("to see every difference, pass `-v`"));
    }
    advice.acceptHint().ifPresent(hints::add);
    if (!advice.ruleIds().isEmpty() && !report.isReview()) {
      hints.add(
          Hint.of(
              "read more in asaman's manual: "
                  + FindingTypeDocumentation.formatManualLinks(advice.ruleIds())));
    }
    if (!hints.isEmpty() && !report.failures().isEmpty() && !report.isReview()) {
      printProse("");
    }
    hints.forEach(output.hint());
  }

  /// Prints the group's most severe findings, followed by a count of the rest.
  private void printFindings(WheelsWithSameFindings group) {
    boolean hasPrintedHeadline = group.messageDescribesFirstFinding();
    List<VerificationFinding> findings = group.findings();
    List<List<VerificationFinding>> findingGroups =
        VerificationFindingFormatter.groupByDirectory(findings);
    int shownCount = 0;
    while (shownCount < findingGroups.size()
        && shownCount
            < (VerificationFindingFormatter.isHighRisk(findingGroups.get(shownCount).getFirst())
                ? MAX_HIGH_RISK_FILES
                : MAX_LOW_RISK_FILES)) {
      List<VerificationFinding> similarFindings = findingGroups.get(shownCount);
      VerificationFinding firstFinding = similarFindings.getFirst();
      if (shownCount > 0 || !hasPrintedHeadline) {
        printProse(INDENT + VerificationFindingFormatter.formatHeadline(similarFindings));
      }
      if (shownCount == 0 || firstFinding.executionRisk() != FileExecutionRisk.DATA) {
        VerificationFindingFormatter.formatPreview(
                firstFinding,
                group.diffLabels(),
                shownCount == 0 || VerificationFindingFormatter.isHighRisk(firstFinding)
                    ? MAX_PREVIEW_LINES
                    : 1)
            .forEach(previewLine -> printVerbatim(INDENT + INDENT + previewLine));
      }
      shownCount++;
    }
    // If the summary stands in for the first group's headline, that group's other files are
    // omitted.
    // The count tells the user how many files they would waive by allowing the wheel.
    List<VerificationFinding> omittedFindings =
        Stream.concat(
                findingGroups.stream()
                    .limit(hasPrintedHeadline ? 1 : 0)
                    .flatMap(similarFindings -> similarFindings.stream().skip(1)),
                findingGroups.stream().skip(shownCount).flatMap(List::stream))
            .toList();
    if (!omittedFindings.isEmpty()) {
      printProse(INDENT + VerificationFindingFormatter.formatOmittedFiles(omittedFindings));
    }
  }

  private void printDetail(
      VerificationReport.ComparisonDetail detail,
      Map<VerificationFinding, String> firstFileByFinding) {
    Optional<DiffSideLabels> titleLabels =
        detail.findings().stream().findFirst().map(detail.diffLabels()::forFinding);
    printParagraph(
        detail.title() + titleLabels.map(labels -> " " + labels.formatLegend()).orElse(""));
    detail.introLines().forEach(line -> printProse("  " + line));
    for (VerificationFinding finding : detail.findings()) {
      DiffSideLabels labels = detail.diffLabels().forFinding(finding);
      printProse(
          "  "
              + VerificationFindingFormatter.formatFileName(finding)
              + ": "
              + VerificationMessageFormatter.describeFinding(finding)
              + (titleLabels.equals(Optional.of(labels)) ? "" : " " + labels.formatLegend()));
      String earlierFileName =
          finding.excerpt().isEmpty()
              ? null
              : firstFileByFinding.putIfAbsent(finding, detail.filename());
      if (earlierFileName != null) {
        printProse("      see " + earlierFileName + " above");
        continue;
      }
      for (ArchiveDifference listing : finding.disassemblyDiffs()) {
        printProse("    " + listing.place() + " (" + labels.checked() + " | rebuilt)");
        listing.lines().forEach(line -> printVerbatim("      " + line));
      }
      DiffPreviewSelector.findChangedLines(finding)
          .limit(finding.isMismatch() ? Long.MAX_VALUE : 10)
          .forEach(line -> printVerbatim("      " + line));
      finding
          .excerpt()
          .ifPresent(excerpt ->
              VerificationFindingFormatter.formatWithLineNumbers(excerpt)
                  .forEach(line -> printVerbatim("    " + line)));
    }
  }
}
