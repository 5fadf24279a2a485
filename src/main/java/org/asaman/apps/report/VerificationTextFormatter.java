package org.asaman.apps.report;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingPreviewLineSelector;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationFinding;

/// Prints a verification for a terminal: the summary, then each wheel that needs a look.
///
/// @param out takes each line, and must make control characters visible
public record VerificationTextFormatter(Consumer<String> out, boolean quiet, boolean verbose) {
  private static final int MAX_WHEELS = 40;
  private static final int MAX_LINES = 3;
  private static final int FEW_FILES = 3;
  private static final int MAX_FILES = 10;
  private static final int MAX_COMMITS = 5;

  public void print(VerificationReport report) {
    List<WheelsWithSameFindings> failures = report.blocks();
    if (!quiet) {
      report.summary().forEach(out);
      List<String> verified = report.verified();
      if (!verbose && verified.size() <= MAX_COMMITS) {
        verified.forEach(out);
      }
      if (!report.failures().isEmpty()) {
        out.accept("");
      }
    }
    int widest = failures.stream().mapToInt(group -> group.subject().length()).reduce(1, Math::max);
    List<WheelsWithSameFindings> shown =
        verbose ? failures : failures.stream().limit(MAX_WHEELS).toList();
    int wordWidth =
        shown.stream().mapToInt(group -> group.word().toString().length()).reduce(9, Math::max);
    String columns = "%-" + wordWidth + "s %-" + Math.min(widest, 40) + "s  %s";
    for (WheelsWithSameFindings group : shown) {
      out.accept(columns.formatted(group.word(), group.subject(), group.summary()));
      String indent = " ".repeat(wordWidth + 1);

      if (report.hasSiblings(group.artifact()) && !group.names().isEmpty()) {
        out.accept(indent + "in " + group.names());
      }
      showFiles(group, indent);
      group.hook().ifPresent(hook -> out.accept(indent + hook));
      group.source().ifPresent(source -> out.accept(indent + source));
    }
    if (failures.size() > shown.size()) {
      out.accept("and " + (failures.size() - MAX_WHEELS) + " more; --html FILE shows all");
    }
    report
        .withoutSdist()
        .ifPresent(line ->
            out.accept(
                ("%-" + wordWidth + "s %s").formatted(VerificationResultLabel.UNKNOWN, line)));
    if (!quiet) {
      advise(VerificationFailureHints.on(report.failures()));
    }
    if (verbose) {
      VerificationCoverageFormatter.leftOut(report.coverage())
          .forEach((reason, words) -> {
            paragraph("left out: " + words);
            report.coverage().names(reason).forEach(name -> out.accept("  " + name));
          });
      Map<VerificationFinding, String> printed = new HashMap<>();
      report.details().forEach(detail -> explain(detail, printed));
    }
  }

  private void paragraph(String line) {
    out.accept("");
    out.accept(line);
  }

  private void advise(VerificationFailureHints advice) {
    advice
        .rebuild()
        .ifPresent(
            hint -> paragraph(hint.oneLine() + (verbose ? "" : " -v shows the whole files.")));
    advice.hints().forEach(hint -> paragraph(hint.oneLine()));
    if (!advice.rules().isEmpty()) {
      paragraph(FindingTypeDocumentation.links(advice.rules()));
    } else if (advice.accept()) {
      out.accept("");
    }
    if (advice.accept()) {
      out.accept(VerificationFailureHints.ACCEPT);
    }
  }

  /// Names or counts every file that an exception would accept.
  private void showFiles(WheelsWithSameFindings group, String indent) {
    List<VerificationFinding> files = group.files();
    List<List<VerificationFinding>> folders = FindingExcerptFormatter.byFolder(files);
    int shown = 0;
    while (shown < folders.size()
        && shown < (isUrgent(folders.get(shown).getFirst()) ? MAX_FILES : FEW_FILES)) {
      List<VerificationFinding> alike = folders.get(shown);
      VerificationFinding first = alike.getFirst();
      if (shown > 0 || !group.summaryNamesFirstFile()) {
        out.accept(indent + FindingExcerptFormatter.headline(alike));
      }
      if (shown == 0 || first.role() != FileExecutionRisk.DATA) {
        FindingExcerptFormatter.preview(first, shown == 0 || isUrgent(first) ? MAX_LINES : 1)
            .forEach(code -> out.accept(indent + "  " + code));
      }
      shown++;
    }
    // The first line counts all files, and not those of its folder.
    List<VerificationFinding> rest =
        Stream.concat(
                folders.stream().limit(1).flatMap(alike -> alike.stream().skip(1)),
                folders.stream().skip(shown).flatMap(List::stream))
            .toList();
    if (!rest.isEmpty()) {
      out.accept(indent + FindingExcerptFormatter.more(rest) + "; -v shows all");
    }
  }

  private static boolean isUrgent(VerificationFinding file) {
    return file.role() == FileExecutionRisk.STARTUP
        || (file.role() == FileExecutionRisk.CODE && file.changesLines());
  }

  private void explain(VerificationReport.Detail detail, Map<VerificationFinding, String> printed) {
    String sides = detail.findings().isEmpty() ? "" : " (- published, + " + detail.expected() + ")";
    paragraph(detail.title() + sides);
    detail.lines().forEach(line -> out.accept("  " + line));
    for (VerificationFinding finding : detail.findings()) {
      out.accept(
          "  "
              + FindingExcerptFormatter.name(finding)
              + ": "
              + ResultAndFindingFormatter.what(finding)
              + (finding.rule() == FindingType.CHANGED_SINCE_ACCEPTED
                  ? " (- published, + accepted)"
                  : ""));
      String earlier =
          finding.excerpt().isEmpty() ? null : printed.putIfAbsent(finding, detail.filename());
      if (earlier != null) {
        out.accept("      see " + earlier + " above");
        continue;
      }
      for (ArchiveDifference listing : finding.listings()) {
        out.accept("    " + listing.place() + " (published | rebuilt)");
        listing.lines().forEach(line -> out.accept("      " + line));
      }
      FindingPreviewLineSelector.changes(finding)
          .limit(finding.differs() ? Long.MAX_VALUE : 10)
          .forEach(line -> out.accept("      " + line));
      finding
          .excerpt()
          .ifPresent(text ->
              FindingExcerptFormatter.numbered(text).forEach(line -> out.accept("    " + line)));
    }
  }
}
