package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.result.ArchiveDifference;
import org.asaman.proof.result.DiffPreviewSelector;
import org.asaman.proof.result.FileExecutionRisk;
import org.asaman.proof.result.UpdateOutcome;
import org.asaman.proof.result.UpdatedFile;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.VerificationMessageFormatter;

/// Prints a verification report as plain text: the summary, followed by each failing wheel.
///
/// @param showsEntries whether each stopped update gets its entries for `asaman-accepted.toml`
public record VerificationReportTextPrinter(
    TextReportSink output, boolean quiet, boolean verbose, boolean showsEntries) {
  private static final String INDENT = "  ";
  private static final int MAX_WHEELS = 40;
  private static final int MAX_LOG_LINES = 5;
  private static final int MAX_PREVIEW_LINES = 3;
  private static final int MAX_LOW_RISK_FILES = 3;
  private static final int MAX_HIGH_RISK_FILES = 10;
  private static final int MAX_LISTED_COMMITS = 5;

  public VerificationReportTextPrinter(TextReportSink output, boolean quiet, boolean verbose) {
    this(output, quiet, verbose, /* showsEntries= */ false);
  }

  public void print(VerificationReport report) {
    List<WheelsWithSameFindings> failures = report.mergeFailuresByRelease();
    if (report.isReview()) {
      printUpdates(report);
    }
    if (!quiet) {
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
    if (!quiet) {
      printGeneralHints(report);
    }
    if (verbose) {
      if (report.isReview()) {
        new ReviewSummaryFormatter(report.run())
            .listWheels()
            .forEach(name -> printProse("read " + name));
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

  /// Prints the rows, and only those hints that do not suggest `asaman verify`.
  ///
  /// @param terminalWidth empty if the output is a file or a pipe
  public void printUpdatesOfSync(VerificationReport report, OptionalInt terminalWidth) {
    if (verbose || UpdateRow.count(report.updates(), UpdateOutcome.STOPPED) > 0) {
      printUpdates(report);
    } else {
      printOneLineEach(report.updates(), terminalWidth);
    }
    report.diffHint().ifPresent(output.hint());
    VerificationFailureHints.suggestRepositorySettings(report).forEach(output.hint());
  }

  /// Prints each update with its remarks on one line. In a narrow terminal, the size of the change
  /// gives way, and remarks that do not fit go below their row.
  private void printOneLineEach(List<UpdateRow> rows, OptionalInt terminalWidth) {
    int width = terminalWidth.orElse(Integer.MAX_VALUE);
    UpdateTable table =
        UpdateTable.fitOnOneLine(rows.stream().map(UpdateRow::cells).toList(), width);
    for (UpdateRow row : rows) {
      String remarks = String.join("; ", row.formatRemarks(/* isComplete= */ false));
      Optional<String> line = table.formatOneLine(row.cells(), remarks);
      if (line.isPresent()) {
        printVerbatim(line.get());
      } else {
        table
            .formatOneLine(row.cells(), "")
            .map(List::of)
            .orElseGet(() -> table.format(row.cells()))
            .forEach(this::printVerbatim);
        if (!remarks.isEmpty()) {
          printProse(INDENT + remarks);
        }
      }
    }
    printProse(UpdateRow.formatTotals(rows));
  }

  /// Prints a row for each update, and their totals. If `quiet`, prints only the stopped ones.
  private void printUpdates(VerificationReport report) {
    List<UpdateRow> rows =
        report.updates().stream()
            .filter(row -> !quiet || row.outcome() == UpdateOutcome.STOPPED)
            .toList();
    if (rows.isEmpty()) {
      return;
    }
    UpdateTable table =
        UpdateTable.fit(rows.stream().map(UpdateRow::cells).toList(), output.width());
    AcceptedEntryHints entryHints = new AcceptedEntryHints();
    for (UpdateRow row : rows) {
      table.format(row.cells()).forEach(this::printVerbatim);
      row.stops().forEach(stop -> printStop(report, row, stop));
      row.formatRemarks(verbose).forEach(line -> printProse(INDENT + line));
      if (verbose) {
        UpdatedFilesFormatter.formatLines(row.files()).forEach(line -> printProse(INDENT + line));
      }
      row.stops().stream()
          .flatMap(stop -> report.hintsFor(stop).stream())
          .distinct()
          .forEach(output.hint());
      if (showsEntries) {
        entryHints.forUpdate(row, report).ifPresent(output.hint());
      }
    }
    if (!quiet) {
      printProse(UpdateRow.formatTotals(rows));
    }
  }

  private void printStop(VerificationReport report, UpdateRow row, WheelsWithSameFindings stop) {
    if (!stop.messageDescribesFirstFinding()) {
      printProse(INDENT + stop.message().summary());
    }
    printDetails(report, stop, Optional.of(row));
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
    printDetails(report, group, Optional.empty());
  }

  /// @param row the update that the failure belongs to, if it is printed below a row
  private void printDetails(
      VerificationReport report, WheelsWithSameFindings group, Optional<UpdateRow> row) {
    Message message = group.message();
    message.causes().forEach(cause -> printProse(INDENT + "cause: " + cause));
    // After a cause, the end of a log is enough. `--verbose` shows the rest among the details.
    int skippedLines =
        message.causes().isEmpty() ? 0 : Math.max(0, message.output().size() - MAX_LOG_LINES);
    message.output().stream().skip(skippedLines).forEach(line -> printProse(INDENT + "| " + line));
    message.details().forEach(detail -> printProse(INDENT + detail));
    if (report.hasOtherWheelsInRelease(group.artifact()) && !group.formatFileNames().isEmpty()) {
      List<String> archives =
          row.stream()
              .flatMap(update -> update.files().stream())
              .filter(file -> file.outcome() == UpdateOutcome.STOPPED)
              .map(UpdatedFile::archive)
              .distinct()
              .toList();
      printProse(
          INDENT
              + "in "
              + (archives.isEmpty()
                  ? group.formatFileNames()
                  : ProblemFormatter.abbreviateList(archives, 2)));
    }
    printFindings(group, row);
    group.formatBuildHookNote().ifPresent(note -> printProse(INDENT + note));
    row.map(update -> update.source().map(source -> "repository: " + source.repositoryUrl()))
        .orElseGet(group::formatRepositoryAndCommit)
        .ifPresent(source -> printProse(INDENT + source));
  }

  private void printGeneralHints(VerificationReport report) {
    VerificationFailureHints advice = VerificationFailureHints.forReport(report);
    List<Hint> hints = new ArrayList<>(report.diffHint().stream().toList());
    hints.addAll(advice.fixes());
    if (!verbose && report.failures().stream().anyMatch(group -> !group.findings().isEmpty())) {
      hints.add(Hint.of("to see every difference, pass `-v`"));
    }
    advice.acceptHint().ifPresent(hints::add);
    if (!advice.ruleIds().isEmpty()) {
      hints.add(
          Hint.of(
              "read more in asaman's manual: "
                  + FindingTypeDocumentation.formatManualLinks(advice.ruleIds())));
    }
    if (!hints.isEmpty() && !report.failures().isEmpty()) {
      printProse("");
    }
    hints.forEach(output.hint());
  }

  /// Prints the group's most severe findings, followed by a count of the rest.
  private void printFindings(WheelsWithSameFindings group, Optional<UpdateRow> row) {
    boolean hasPrintedHeadline = group.messageDescribesFirstFinding() && row.isEmpty();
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
        Optional<VerificationFinding> change =
            row.flatMap(update -> update.compareWithPrevious(firstFinding));
        VerificationFindingFormatter.formatPreview(
                change.orElse(firstFinding),
                change.isPresent() ? row.orElseThrow().versionLabels() : group.diffLabels(),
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
