package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.verify.Decision;
import org.asaman.proof.verify.Verification;

/// Prints a verification for a terminal: the summary, then each wheel that needs a look.
///
/// @param out takes each line, and must make control characters visible
/// @param hasExceptions whether the settings already have a list of them
public record VerifyText(
    Consumer<String> out, boolean quiet, boolean verbose, boolean hasExceptions) {
  private static final int MOST_WHEELS = 40;
  private static final int MOST_LINES = 3;
  private static final int MOST_FILES = 10;
  private static final String INDENT = " ".repeat(10);

  public void print(Verification verification) {
    List<Verification.Entry> failures = verification.failures();
    Map<String, Long> wheelsOf =
        verification.results().stream()
            .collect(
                Collectors.groupingBy(wheel -> wheel.artifact().subject(), Collectors.counting()));
    Predicate<VerificationResult> oneOfSeveral =
        wheel ->
            wheelsOf.getOrDefault(wheel.artifact().subject(), 0L) > 1
                && !wheel.artifact().filename().isEmpty();
    if (!quiet) {
      new VerifySummary(verification, out).print();
      if (!failures.isEmpty()) {
        out.accept("");
      }
    }
    int width =
        Math.clamp(
            failures.stream()
                .mapToInt(entry -> entry.wheel().artifact().subject().length())
                .max()
                .orElse(0),
            1,
            40);
    failures.stream()
        .limit(MOST_WHEELS)
        .map(Verification.Entry::wheel)
        .forEach(wheel -> show(wheel, width, oneOfSeveral.test(wheel)));
    if (failures.size() > MOST_WHEELS) {
      out.accept("and " + (failures.size() - MOST_WHEELS) + " more; --html FILE shows all");
    }
    if (!quiet) {
      offerExceptions(failures);
    }
    if (verbose) {
      new CoverageText(verification.coverage(), out).list();
      verification.entries().stream()
          .map(Verification.Entry::wheel)
          .forEach(wheel -> explain(wheel, oneOfSeveral.test(wheel)));
    }
  }

  private void offerExceptions(List<Verification.Entry> failures) {
    List<VerificationResult> allowable =
        failures.stream()
            .limit(MOST_WHEELS)
            .filter(entry -> entry.decision().equals(new Decision.Fails(true)))
            .map(Verification.Entry::wheel)
            .toList();
    if (allowable.isEmpty()) {
      return;
    }
    out.accept("");
    out.accept(
        "If you accept a result after a look, add its line to pyproject.toml, with your reason:");
    if (!hasExceptions) {
      out.accept("  [tool.asaman.verify]");
    }
    out.accept("  allow = [");
    for (VerificationResult wheel : allowable) {
      String sha256 = wheel.artifact().sha256();
      out.accept(
          "    { package = \"%s\", result = \"%s\", %sreason = \"...\" },"
              .formatted(
                  wheel.artifact().release().map(Release::toString).orElse(wheel.artifact().name()),
                  wheel.result(),
                  sha256.isEmpty() ? "" : "sha256 = \"" + sha256 + "\", "));
    }
    out.accept("  ]");
  }

  /// One line, and below it what the source does not have.
  private void show(VerificationResult wheel, int width, boolean nameFile) {
    String votes =
        wheel
            .votes()
            .filter(all -> !all.suffice() && (!all.agreeing().isEmpty() || !all.fromHere()))
            .map(Votes::toString)
            .orElse("");
    out.accept(
        String.format("%-9s %-" + width + "s  ", wheel.result(), wheel.artifact().subject())
            + Stream.of(wheel.summary(), votes)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; ")));
    if (nameFile) {
      out.accept(INDENT + "in " + wheel.artifact().filename());
    }
    showFiles(wheel);
  }

  /// Names or counts every file that an exception would accept.
  private void showFiles(VerificationResult wheel) {
    List<Finding> files =
        wheel.rebuild().findings().stream()
            .filter(finding ->
                wheel.result() != Result.DIFFERS || finding.concern().result() != Result.REPACKED)
            .sorted(Finding.WORST_FIRST)
            .toList();
    int shown = Math.min(files.size(), MOST_FILES);
    for (Finding finding : files.subList(0, shown)) {
      String line = name(finding) + " " + ResultText.what(finding);
      if (!wheel.summary().startsWith(line)) {
        out.accept(INDENT + line);
      }
      code(finding).limit(MOST_LINES).forEach(code -> out.accept(INDENT + "  " + code));
    }
    int more = files.size() - shown;
    if (more > 0) {
      long code = files.stream().skip(shown).filter(file -> file.role() != FileRole.DATA).count();
      out.accept(
          INDENT
              + "and "
              + more
              + (more == 1 ? " more file" : " more files")
              + (code == 0 ? "" : ", " + code + " with code")
              + "; -v shows all");
    }
  }

  private static Stream<String> code(Finding finding) {
    return switch (finding.concern()) {
      case NOT_IN_SDIST -> finding.fact().filter(_ -> finding.rule() == Rule.ADDED_FILE).stream();
      case OTHER_CODE, ENTRY_POINTS ->
          lines(finding)
              .filter(line -> line.startsWith("-"))
              .map(line -> line.substring(1).strip());
      default -> Stream.empty();
    };
  }

  /// Everything that is known of a wheel.
  private void explain(VerificationResult wheel, boolean nameFile) {
    List<Finding> findings = wheel.rebuild().findings();
    List<String> lines = new ArrayList<>();
    wheel
        .publication()
        .publisher()
        .filter(publisher -> !publisher.name().isEmpty())
        .ifPresent(publisher ->
            lines.add("published by " + publisher + ", as the index says (not verified)"));
    wheel.votes().map(Votes::toString).ifPresent(lines::add);
    lines.addAll(wheel.rebuild().remarks());
    if (lines.isEmpty() && findings.isEmpty()) {
      return;
    }
    out.accept("");
    out.accept(
        (nameFile ? wheel.artifact().filename() : wheel.artifact().subject())
            + ": "
            + wheel.result()
            + (findings.isEmpty() ? "" : " (- published, + rebuilt)"));
    lines.forEach(line -> out.accept("  " + line));
    for (Finding finding : findings) {
      out.accept("  " + name(finding) + ": " + ResultText.what(finding));
      lines(finding).limit(10).forEach(line -> out.accept("      " + line));
    }
  }

  private static String name(Finding finding) {
    return finding.member().isEmpty() ? "the archive" : finding.member();
  }

  private static Stream<String> lines(Finding finding) {
    return finding.differences().stream()
        .flatMap(difference -> difference.lines().stream())
        .filter(line -> line.matches("(?!---|\\+\\+\\+)[-+].*\\S.*"));
  }
}
