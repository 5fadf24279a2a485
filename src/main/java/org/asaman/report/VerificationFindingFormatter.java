package org.asaman.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.check.result.DiffPreviewSelector;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.FileTextExcerpt;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;

/// Formats the headlines and file excerpts that reports show for verification findings.
final class VerificationFindingFormatter {

  private static final int MAX_UNGROUPED_FINDINGS = 3;

  private VerificationFindingFormatter() {}

  static String formatFileName(VerificationFinding finding) {
    return finding.path().isEmpty()
        ? (finding.type() == FindingType.NEW_IN_UPDATE ? "the release" : "the archive")
        : finding.path();
  }

  static String formatHeadline(VerificationFinding finding) {
    return finding.path().isEmpty()
        ? formatFileName(finding) + " " + VerificationMessageFormatter.describeFinding(finding)
        : VerificationMessageFormatter.describeWithPath(finding);
  }

  /// Returns a short excerpt of the file that `finding` is about. If the excerpt is a diff, each
  /// line starts with one of the `labels`, as in `published | import os`.
  static List<String> formatPreview(
      VerificationFinding finding, DiffSideLabels labels, int maxLines) {
    List<DiffPreviewSelector.Line> lines = DiffPreviewSelector.selectLines(finding, maxLines);
    boolean isDiff = lines.stream().anyMatch(line -> !line.published());
    return lines.stream()
        .map(line ->
            (!isDiff ? "" : labels.forFinding(finding).formatAligned(line.published()) + " ")
                + "| "
                + line.text())
        .toList();
  }

  static boolean isHighRisk(VerificationFinding finding) {
    return finding.executionRisk() == FileExecutionRisk.STARTUP
        || (finding.executionRisk() == FileExecutionRisk.CODE && finding.isModifiedFile());
  }

  /// Groups findings of the same type and directory, so that a report can show one example for each
  /// group. High-risk findings, such as modified code, are never grouped.
  static List<List<VerificationFinding>> groupByDirectory(List<VerificationFinding> findings) {
    return WheelsWithSameFindings.groupBy(
            findings.stream(),
            finding ->
                isHighRisk(finding) || finding.type() == FindingType.NEW_IN_UPDATE
                    ? finding
                    : List.of(
                        finding.type(),
                        finding.executionRisk(),
                        ArchiveMemberPaths.parentDirectory(finding.path())))
        .flatMap(similarFindings ->
            similarFindings.size() > MAX_UNGROUPED_FINDINGS
                ? Stream.of(similarFindings)
                : similarFindings.stream().map(List::of))
        .toList();
  }

  static String formatHeadline(List<VerificationFinding> similarFindings) {
    return formatHeadline(similarFindings.getFirst())
        + (similarFindings.size() == 1
            ? ""
            : " (and " + (similarFindings.size() - 1) + " more in this directory)");
  }

  static List<String> formatWithLineNumbers(FileTextExcerpt excerpt) {
    List<String> lines = new ArrayList<>();
    for (String line : excerpt.lines()) {
      lines.add("%4s | %s".formatted(lines.size() + 1, line.replace("\t", "    ")));
    }
    if (excerpt.truncated()) {
      lines.add(
          "the rest is not shown: the limit is %s KiB for a file and %s KiB for a wheel"
              .formatted(FileTextExcerpt.MAX_KIB_PER_FILE, FileTextExcerpt.MAX_KIB_PER_WHEEL));
    }
    return lines;
  }

  /// Summarizes the files that a report omits, such as `and 5 more files in pkg/, 2 with code`.
  static String formatOmittedFiles(List<VerificationFinding> findings) {
    String commonDirectory =
        ArchiveMemberPaths.ancestorDirectories(findings.getFirst().path()).stream()
            .filter(ancestor ->
                findings.stream().allMatch(finding -> finding.path().startsWith(ancestor)))
            .findFirst()
            .orElse("");
    long codeFileCount =
        findings.stream()
            .filter(finding -> finding.executionRisk() != FileExecutionRisk.DATA)
            .count();
    return "and "
        + ProblemFormatter.pluralize(findings.size(), "more file")
        + (commonDirectory.isEmpty() ? "" : " in " + commonDirectory)
        + (codeFileCount == 0 ? "" : ", " + codeFileCount + " with code");
  }

  /// Returns the risk level of the most dangerous file among the findings. A file that runs
  /// whenever Python starts has the highest risk.
  static FileExecutionRisk findHighestRisk(List<VerificationFinding> findings) {
    // Default to `CODE`, because a failure that names no file could involve executable code.
    return findings.stream()
        .map(VerificationFinding::executionRisk)
        .min(Comparator.naturalOrder())
        .orElse(FileExecutionRisk.CODE);
  }
}
