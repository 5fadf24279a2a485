package org.asaman.apps.report;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.proof.result.ArchiveDifference;
import org.asaman.proof.result.FileExecutionRisk;
import org.asaman.proof.result.FindingPreviewLineSelector;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.ResultAndFindingFormatter;
import org.asaman.proof.result.VerificationFinding;

/// Prints a verification report as plain text: the summary, followed by each failing wheel.
///
/// @param linePrinter prints one line; it must escape control characters, because lines contain
///   untrusted text
public record VerificationTextFormatter(
    Consumer<String> linePrinter, boolean quiet, boolean verbose) {
  private static final int MAX_WHEELS = 40;
  private static final int MAX_PREVIEW_LINES = 3;
  private static final int MAX_LOW_RISK_FILES = 3;
  private static final int MAX_HIGH_RISK_FILES = 10;
  private static final int MAX_LISTED_COMMITS = 5;

  public void print(VerificationReport report) {
    List<WheelsWithSameFindings> failures = report.failuresByRelease();
    if (!quiet) {
      report.summary().forEach(linePrinter);
      List<String> verifiedReleases = report.formatVerifiedReleases();
      if (!verbose && verifiedReleases.size() <= MAX_LISTED_COMMITS) {
        verifiedReleases.forEach(linePrinter);
      }
      if (!report.failures().isEmpty()) {
        linePrinter.accept("");
      }
    }
    int subjectWidth =
        failures.stream().mapToInt(group -> group.subject().length()).reduce(1, Math::max);
    List<WheelsWithSameFindings> shownFailures =
        verbose ? failures : failures.stream().limit(MAX_WHEELS).toList();
    int labelWidth =
        shownFailures.stream()
            .mapToInt(group -> group.resultLabel().toString().length())
            .reduce(9, Math::max);
    String rowFormat = "%-" + labelWidth + "s %-" + Math.min(subjectWidth, 40) + "s  %s";
    for (WheelsWithSameFindings group : shownFailures) {
      linePrinter.accept(
          rowFormat.formatted(group.resultLabel(), group.subject(), group.summary()));
      String indent = " ".repeat(labelWidth + 1);

      if (report.hasOtherWheelsInRelease(group.artifact()) && !group.formatFileNames().isEmpty()) {
        linePrinter.accept(indent + "in " + group.formatFileNames());
      }
      printFindings(group, indent);
      group
          .formatBuildHookNote()
          .ifPresent(buildHookNote -> linePrinter.accept(indent + buildHookNote));
      group.formatRepositoryAndCommit().ifPresent(source -> linePrinter.accept(indent + source));
    }
    if (failures.size() > shownFailures.size()) {
      linePrinter.accept("and " + (failures.size() - MAX_WHEELS) + " more; --html FILE shows all");
    }
    report
        .formatMissingSdistSummary()
        .ifPresent(line ->
            linePrinter.accept(
                ("%-" + labelWidth + "s %s").formatted(VerificationResultLabel.UNKNOWN, line)));
    if (!quiet) {
      printHints(VerificationFailureHints.forFailures(report.failures()));
    }
    if (verbose) {
      VerificationCoverageFormatter.describeSkippedItems(report.coverage())
          .forEach((reason, description) -> {
            printParagraph("left out: " + description);
            report.coverage().skippedNames(reason).forEach(name -> linePrinter.accept("  " + name));
          });
      Map<VerificationFinding, String> firstFileByFinding = new HashMap<>();
      report.details().forEach(detail -> printDetail(detail, firstFileByFinding));
    }
  }

  private void printParagraph(String line) {
    linePrinter.accept("");
    linePrinter.accept(line);
  }

  private void printHints(VerificationFailureHints hints) {
    hints
        .rebuildHint()
        .ifPresent(
            hint -> printParagraph(hint.oneLine() + (verbose ? "" : " -v shows the whole files.")));
    hints.repositoryHints().forEach(hint -> printParagraph(hint.oneLine()));
    if (!hints.ruleIds().isEmpty()) {
      printParagraph(FindingTypeDocumentation.formatManualLinks(hints.ruleIds()));
    } else if (hints.canAccept()) {
      linePrinter.accept("");
    }
    if (hints.canAccept()) {
      linePrinter.accept(VerificationFailureHints.ACCEPT_HINT);
    }
  }

  /// Prints the group's most severe findings and counts the rest, so that the user knows how many
  /// files allowing the wheel would cover.
  private void printFindings(WheelsWithSameFindings group, String indent) {
    List<VerificationFinding> findings = group.findings();
    List<List<VerificationFinding>> findingGroups =
        FindingExcerptFormatter.groupByDirectory(findings);
    int shownCount = 0;
    while (shownCount < findingGroups.size()
        && shownCount
            < (isHighRisk(findingGroups.get(shownCount).getFirst())
                ? MAX_HIGH_RISK_FILES
                : MAX_LOW_RISK_FILES)) {
      List<VerificationFinding> similarFindings = findingGroups.get(shownCount);
      VerificationFinding firstFinding = similarFindings.getFirst();
      if (shownCount > 0 || !group.summaryNamesFirstFile()) {
        linePrinter.accept(indent + FindingExcerptFormatter.formatHeadline(similarFindings));
      }
      if (shownCount == 0 || firstFinding.executionRisk() != FileExecutionRisk.DATA) {
        FindingExcerptFormatter.formatPreview(
                firstFinding, shownCount == 0 || isHighRisk(firstFinding) ? MAX_PREVIEW_LINES : 1)
            .forEach(previewLine -> linePrinter.accept(indent + "  " + previewLine));
      }
      shownCount++;
    }
    // The first group's headline has no per-directory count, so count its other files as omitted.
    List<VerificationFinding> omittedFindings =
        Stream.concat(
                findingGroups.stream()
                    .limit(1)
                    .flatMap(similarFindings -> similarFindings.stream().skip(1)),
                findingGroups.stream().skip(shownCount).flatMap(List::stream))
            .toList();
    if (!omittedFindings.isEmpty()) {
      linePrinter.accept(
          indent + FindingExcerptFormatter.formatOmittedFiles(omittedFindings) + "; -v shows all");
    }
  }

  private static boolean isHighRisk(VerificationFinding finding) {
    return finding.executionRisk() == FileExecutionRisk.STARTUP
        || (finding.executionRisk() == FileExecutionRisk.CODE && finding.isModifiedFile());
  }

  private void printDetail(
      VerificationReport.ComparisonDetail detail,
      Map<VerificationFinding, String> firstFileByFinding) {
    String diffLegend =
        detail.findings().isEmpty() ? "" : " (- published, + " + detail.referenceLabel() + ")";
    printParagraph(detail.title() + diffLegend);
    detail.lines().forEach(line -> linePrinter.accept("  " + line));
    for (VerificationFinding finding : detail.findings()) {
      linePrinter.accept(
          "  "
              + FindingExcerptFormatter.formatFileName(finding)
              + ": "
              + ResultAndFindingFormatter.describeFinding(finding)
              + (finding.type() == FindingType.CHANGED_SINCE_ACCEPTED
                  ? " (- published, + accepted)"
                  : ""));
      String earlierFileName =
          finding.excerpt().isEmpty()
              ? null
              : firstFileByFinding.putIfAbsent(finding, detail.filename());
      if (earlierFileName != null) {
        linePrinter.accept("      see " + earlierFileName + " above");
        continue;
      }
      for (ArchiveDifference listing : finding.disassemblyDiffs()) {
        linePrinter.accept("    " + listing.place() + " (published | rebuilt)");
        listing.lines().forEach(line -> linePrinter.accept("      " + line));
      }
      FindingPreviewLineSelector.findChangedLines(finding)
          .limit(finding.isMismatch() ? Long.MAX_VALUE : 10)
          .forEach(line -> linePrinter.accept("      " + line));
      finding
          .excerpt()
          .ifPresent(excerpt ->
              FindingExcerptFormatter.formatWithLineNumbers(excerpt)
                  .forEach(line -> linePrinter.accept("    " + line)));
    }
  }
}
