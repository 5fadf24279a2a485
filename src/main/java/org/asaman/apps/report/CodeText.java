package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.problem.Printable;
import org.asaman.proof.compare.Difference;
import org.asaman.proof.model.Concern;
import org.asaman.proof.model.Excerpt;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;

/// The lines of a file that reports show with a finding.
final class CodeText {
  private static final int WIDTH = 200;

  private CodeText() {}

  static String name(Finding finding) {
    return finding.member().isEmpty() ? "the archive" : finding.member();
  }

  static String headline(Finding finding) {
    return name(finding) + " " + ResultText.what(finding);
  }

  /// The lines that the source lacks if they are known, or else the start of the file.
  static List<String> preview(Finding finding, int count) {
    // Padding must not push code out of sight.
    return suspicious(finding)
        .filter(line -> !line.isBlank())
        .limit(count)
        .map(line -> Printable.cut(line.replace("\t", "    ").replaceAll(" {25,}", " ... "), WIDTH))
        .toList();
  }

  private static Stream<String> suspicious(Finding finding) {
    Stream<String> text = finding.excerpt().stream().flatMap(excerpt -> excerpt.lines().stream());
    if (finding.concern() == Concern.NOT_IN_SDIST || finding.rule() == Rule.INSTALLED_STRAY) {
      return finding.rule() == Rule.ADDED_FILE && finding.fact().isPresent()
          ? Stream.concat(
              finding.fact().stream(),
              text.filter(line -> !line.strip().equals(finding.fact().get())))
          : text;
    }
    if (finding.rule() == Rule.INSTALLED_CHANGED) {
      return finding.fact().stream();
    }
    return switch (finding.concern()) {
      case OTHER_CODE, ENTRY_POINTS, REQUIREMENTS ->
          changes(finding)
              .filter(line -> line.startsWith("-"))
              .map(line -> line.substring(1).strip());
      default -> Stream.empty();
    };
  }

  static Stream<String> changes(Finding finding) {
    return Finding.lines(
            finding.differences().stream()
                .filter(one -> one.kind() == Difference.Kind.TEXT || !one.lines().isEmpty())
                .toList())
        .stream()
        .filter(line -> !line.substring(1).isBlank());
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
    long code = files.stream().filter(file -> file.role() != FileRole.DATA).count();
    return "and "
        + files.size()
        + (files.size() == 1 ? " more file" : " more files")
        + (code == 0 ? "" : ", " + code + " with code");
  }
}
