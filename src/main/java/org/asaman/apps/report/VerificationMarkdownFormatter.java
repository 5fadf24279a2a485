package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.proof.model.FindingPreviewLineSelector;
import org.asaman.proof.model.VerificationFinding;

/// A verification for a job summary or a comment. Untrusted text appears only in code spans and
/// code blocks, where it makes no link, mention or HTML.
public final class VerificationMarkdownFormatter {
  /// GitHub drops a job summary of more than 1 MiB. No wheel starts after this many characters, and
  /// no block takes much more than half of them.
  private static final int BUDGET = 100_000;

  private static final int MAX_WHEELS = 40;
  private static final int MAX_FILES = 10;
  private static final int MAX_LINES = 15;
  private static final Pattern BACKTICKS = Pattern.compile("`+");
  private final StringBuilder text = new StringBuilder();

  private VerificationMarkdownFormatter() {}

  /// Writes the report.

  public static String of(VerificationReport report) {
    VerificationMarkdownFormatter page = new VerificationMarkdownFormatter();
    page.paragraph("## asaman verify: " + (report.passes() ? "passed" : "failed"));
    List<String> summary = new ArrayList<>(report.summary());
    report.warnings().forEach(warning -> summary.add("warning: " + warning.oneLine()));
    page.block("text", summary);
    List<WheelsWithSameFindings> failures = report.blocks();
    int shown = 0;
    while (shown < Math.min(failures.size(), MAX_WHEELS) && page.text.length() < BUDGET) {
      page.show(failures.get(shown++));
    }
    if (shown < failures.size()) {
      page.paragraph("And " + (failures.size() - shown) + " more; `--html FILE` shows all.");
    }
    report.withoutSdist().ifPresent(line -> page.paragraph(code(line)));
    page.advise(VerificationFailureHints.on(report.failures()));
    page.listVerified(report.verified());
    return page.text.toString();
  }

  private void show(WheelsWithSameFindings group) {

    paragraph("### " + code(group.subject()) + ": " + group.word());
    String place =
        Stream.concat(
                group.listedAt().map(LineLocation::toString).stream(), Stream.of(group.names()))
            .filter(part -> !part.isEmpty())
            .map(VerificationMarkdownFormatter::code)
            .collect(Collectors.joining(", "));
    if (!place.isEmpty()) {
      paragraph("In " + place);
    }
    group.source().ifPresent(source -> paragraph(code(source)));
    group.hook().ifPresent(hook -> paragraph(code(hook)));
    List<VerificationFinding> files = group.files();
    if (group.needsSummary()) {
      paragraph(code(group.summary()));
    }
    List<List<VerificationFinding>> folders = FindingExcerptFormatter.byFolder(files);
    for (List<VerificationFinding> alike :
        folders.subList(0, Math.min(folders.size(), MAX_FILES))) {
      VerificationFinding finding = alike.getFirst();
      paragraph(code(FindingExcerptFormatter.headline(alike)));
      List<FindingPreviewLineSelector.Line> lines =
          FindingPreviewLineSelector.of(finding, MAX_LINES + 1);
      boolean diff = lines.stream().anyMatch(line -> !line.published());
      block(
          diff ? "diff" : finding.member().endsWith(".py") ? "python" : "text",
          lines.stream()
              .limit(MAX_LINES)
              .map(line -> (!diff ? "" : line.published() ? "+" : "-") + line.text())
              .toList());
      if (lines.size() > MAX_LINES) {
        paragraph("There are more lines; `asaman verify -v` shows the file.");
      }
    }
    if (folders.size() > MAX_FILES) {
      paragraph(
          code(
              FindingExcerptFormatter.more(
                  folders.stream().skip(MAX_FILES).flatMap(List::stream).toList())));
    }
  }

  private void advise(VerificationFailureHints advice) {
    advice.rebuild().map(Hint::oneLine).ifPresent(this::paragraph);
    advice.hints().forEach(hint -> paragraph(hint.oneLine()));
    for (String id : advice.rules()) {
      paragraph(
          "**"
              + id
              + "** (`"
              + FindingTypeDocumentation.link(id)
              + "`): "
              + FindingTypeDocumentation.of(id).orElseThrow().text());
    }
    if (advice.accept()) {
      paragraph(VerificationFailureHints.ACCEPT);
    }
  }

  private void listVerified(List<String> releases) {
    if (!releases.isEmpty()) {
      paragraph("### Verified against their repositories");
      block("text", releases.stream().limit(MAX_WHEELS).toList());
    }
    if (releases.size() > MAX_WHEELS) {
      paragraph("And " + (releases.size() - MAX_WHEELS) + " more; `--html FILE` shows all.");
    }
  }

  private void paragraph(String markdown) {
    text.append(markdown).append("\n\n");
  }

  private void block(String language, List<String> lines) {
    StringBuilder body = new StringBuilder();
    int shown = 0;
    while (shown < lines.size() && body.length() < BUDGET / 2) {
      body.append(visible(lines.get(shown++))).append('\n');
    }
    if (shown > 0) {
      String fence = fence(body.toString(), 3);
      paragraph(fence + language + "\n" + body + fence);
    }
    if (shown < lines.size()) {
      paragraph("And " + (lines.size() - shown) + " more lines; the text report has them.");
    }
  }

  private static String code(String untrusted) {
    String body = visible(untrusted);
    String fence = fence(body, 1);
    return fence + " " + body + " " + fence;
  }

  /// Renderers limit the length of a fence, so long runs of backticks are broken up.
  private static String visible(String line) {
    return DisplayTextSanitizer.escape(DisplayTextSanitizer.truncate(line, 2000))
        .replace("`".repeat(16), "`".repeat(15) + "\\u0060");
  }

  private static String fence(String body, int least) {
    return "`"
        .repeat(
            BACKTICKS
                .matcher(body)
                .results()
                .mapToInt(run -> run.group().length() + 1)
                .reduce(least, Math::max));
  }
}
