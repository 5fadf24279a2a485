package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.model.Excerpt;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Preview;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.tree.FilePaths;

/// The lines of a file that reports show with a finding.
final class CodeText {

  private static final int MAX_SINGLE = 3;

  private CodeText() {}

  static String name(Finding finding) {
    return finding.member().isEmpty()
        ? (finding.rule() == Rule.NEW_IN_UPDATE ? "the release" : "the archive")
        : finding.member();
  }

  static String headline(Finding finding) {
    return name(finding) + " " + ResultText.what(finding);
  }

  /// The lines that matter. Those of a diff say which side has them.
  static List<String> preview(Finding finding, int count) {
    List<Preview.Line> lines = Preview.of(finding, count);
    boolean diff = lines.stream().anyMatch(line -> !line.published());
    return lines.stream()
        .map(line ->
            (!diff
                    ? ""
                    : line.published()
                        ? "published "
                        : finding.rule() == Rule.CHANGED_SINCE_ACCEPTED
                            ? " accepted "
                            : "   source ")
                + "| "
                + line.text())
        .toList();
  }

  /// The files that a short report shows. One stands for the others of its kind in its folder.
  static List<List<Finding>> byFolder(List<Finding> files) {
    return WheelGroup.alike(
            files.stream(),
            file ->
                file.role() == FileRole.STARTUP
                        || file.rule() == Rule.NEW_IN_UPDATE
                        || (file.changesLines() && file.role() == FileRole.CODE)
                    ? file
                    : List.of(file.rule(), file.role(), FilePaths.folder(file.member())))
        .flatMap(same -> same.size() > MAX_SINGLE ? Stream.of(same) : same.stream().map(List::of))
        .toList();
  }

  static String headline(List<Finding> alike) {
    return headline(alike.getFirst())
        + (alike.size() == 1 ? "" : " (and " + (alike.size() - 1) + " more in this folder)");
  }

  static List<String> numbered(Excerpt excerpt) {
    List<String> lines = new ArrayList<>();
    excerpt
        .lines()
        .forEach(
            line -> lines.add("%4s | %s".formatted(lines.size() + 1, line.replace("\t", "    "))));
    if (excerpt.truncated()) {
      lines.add(
          "the rest is not shown: the limit is %s KiB for a file and %s KiB for a wheel"
              .formatted(Excerpt.FILE_KIB, Excerpt.WHEEL_KIB));
    }
    return lines;
  }

  /// Counts the files that a report leaves out.
  static String more(List<Finding> files) {
    String folder =
        FilePaths.above(files.getFirst().member()).stream()
            .filter(outer -> files.stream().allMatch(file -> file.member().startsWith(outer)))
            .findFirst()
            .orElse("");
    long code = files.stream().filter(file -> file.role() != FileRole.DATA).count();
    return "and "
        + ProblemFormatter.pluralize(files.size(), "more file")
        + (folder.isEmpty() ? "" : " in " + folder)
        + (code == 0 ? "" : ", " + code + " with code");
  }

  /// What fails without a finding may hold any code.
  static FileRole worstRole(List<Finding> files) {
    return files.stream().map(Finding::role).min(Comparator.naturalOrder()).orElse(FileRole.CODE);
  }
}
