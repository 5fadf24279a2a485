package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FileTextExcerpt;
import org.asaman.proof.model.FindingPreviewLineSelector;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// The lines of a file that reports show with a finding.
final class FindingExcerptFormatter {

  private static final int MAX_SINGLE = 3;

  private FindingExcerptFormatter() {}

  static String name(VerificationFinding finding) {
    return finding.member().isEmpty()
        ? (finding.rule() == FindingType.NEW_IN_UPDATE ? "the release" : "the archive")
        : finding.member();
  }

  static String headline(VerificationFinding finding) {
    return name(finding) + " " + ResultAndFindingFormatter.what(finding);
  }

  /// The lines that matter. Those of a diff say which side has them.
  static List<String> preview(VerificationFinding finding, int count) {
    List<FindingPreviewLineSelector.Line> lines = FindingPreviewLineSelector.of(finding, count);
    boolean diff = lines.stream().anyMatch(line -> !line.published());
    return lines.stream()
        .map(line ->
            (!diff
                    ? ""
                    : line.published()
                        ? "published "
                        : finding.rule() == FindingType.CHANGED_SINCE_ACCEPTED
                            ? " accepted "
                            : "   source ")
                + "| "
                + line.text())
        .toList();
  }

  /// The files that a short report shows. One stands for the others of its kind in its folder.
  static List<List<VerificationFinding>> byFolder(List<VerificationFinding> files) {
    return WheelsWithSameFindings.alike(
            files.stream(),
            file ->
                file.role() == FileExecutionRisk.STARTUP
                        || file.rule() == FindingType.NEW_IN_UPDATE
                        || (file.changesLines() && file.role() == FileExecutionRisk.CODE)
                    ? file
                    : List.of(file.rule(), file.role(), ArchiveMemberPaths.folder(file.member())))
        .flatMap(same -> same.size() > MAX_SINGLE ? Stream.of(same) : same.stream().map(List::of))
        .toList();
  }

  static String headline(List<VerificationFinding> alike) {
    return headline(alike.getFirst())
        + (alike.size() == 1 ? "" : " (and " + (alike.size() - 1) + " more in this folder)");
  }

  static List<String> numbered(FileTextExcerpt excerpt) {
    List<String> lines = new ArrayList<>();
    excerpt
        .lines()
        .forEach(
            line -> lines.add("%4s | %s".formatted(lines.size() + 1, line.replace("\t", "    "))));
    if (excerpt.truncated()) {
      lines.add(
          "the rest is not shown: the limit is %s KiB for a file and %s KiB for a wheel"
              .formatted(FileTextExcerpt.FILE_KIB, FileTextExcerpt.WHEEL_KIB));
    }
    return lines;
  }

  /// Counts the files that a report leaves out.
  static String more(List<VerificationFinding> files) {
    String folder =
        ArchiveMemberPaths.above(files.getFirst().member()).stream()
            .filter(outer -> files.stream().allMatch(file -> file.member().startsWith(outer)))
            .findFirst()
            .orElse("");
    long code = files.stream().filter(file -> file.role() != FileExecutionRisk.DATA).count();
    return "and "
        + ProblemFormatter.pluralize(files.size(), "more file")
        + (folder.isEmpty() ? "" : " in " + folder)
        + (code == 0 ? "" : ", " + code + " with code");
  }

  /// What fails without a finding may hold any code.
  static FileExecutionRisk worstRole(List<VerificationFinding> files) {
    return files.stream()
        .map(VerificationFinding::role)
        .min(Comparator.naturalOrder())
        .orElse(FileExecutionRisk.CODE);
  }
}
