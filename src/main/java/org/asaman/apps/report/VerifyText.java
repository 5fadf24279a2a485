package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.compare.Difference;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Preview;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.verify.Verification;

/// Prints a verification for a terminal: the summary, then each wheel that needs a look.
///
/// @param out takes each line, and must make control characters visible

public record VerifyText(Consumer<String> out, boolean quiet, boolean verbose) {
  private static final int MOST_WHEELS = 40;
  private static final int MOST_LINES = 3;
  private static final int FEW_FILES = 3;
  private static final int MOST_FILES = 10;
  private static final int MOST_COMMITS = 5;

  /// What fails, with one part for each package, the worst first.
  public static List<Verification> byPackage(Verification verification) {
    return WheelGroup.failures(verification).stream()
        .flatMap(group -> group.entries().stream())
        .collect(
            Collectors.groupingBy(
                entry -> ProjectName.normalise(entry.wheel().artifact().name()),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .map(entries -> new Verification(entries.stream().distinct().toList(), Coverage.NONE))
        .toList();
  }

  public void print(Verification verification) {
    List<WheelGroup> failures = WheelGroup.failures(verification);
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
      List<String> verified = RepositoryText.verified(verification);
      if (!verbose && verified.size() <= MOST_COMMITS) {
        verified.forEach(out);
      }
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
    List<WheelGroup> shown = verbose ? failures : failures.stream().limit(MOST_WHEELS).toList();
    int wordWidth = shown.stream().mapToInt(group -> group.word().length()).reduce(9, Math::max);
    String columns = "%-" + wordWidth + "s %-" + width + "s  %s";
    for (WheelGroup group : shown) {
      out.accept(
          columns.formatted(group.word(), group.wheel().artifact().subject(), group.summary()));
      String indent = " ".repeat(wordWidth + 1);

      if (oneOfSeveral.test(group.wheel()) && !group.names().isEmpty()) {
        out.accept(indent + "in " + group.names());
      }
      showFiles(group, indent);
      group.source().ifPresent(source -> out.accept(indent + source));
    }
    if (failures.size() > shown.size()) {
      out.accept("and " + (failures.size() - MOST_WHEELS) + " more; --html FILE shows all");
    }
    if (!quiet) {
      advise(shown);
    }
    if (verbose) {
      new CoverageText(verification.coverage(), out).list();
      Map<Finding, String> printed = new HashMap<>();
      verification
          .entries()
          .forEach(entry -> explain(entry, oneOfSeveral.test(entry.wheel()), printed));
      WheelGroup.ofRepositories(verification).forEach(group -> explain(group, printed));
    }
  }

  private void advise(List<WheelGroup> failures) {
    if (failures.stream().anyMatch(AdviceText::rebuildMayHelp)) {
      out.accept("");
      out.accept(AdviceText.REBUILD + (verbose ? "" : " -v shows the whole files."));
    }
    for (String hint : AdviceText.repositoryHints(failures)) {
      out.accept("");
      out.accept(hint);
    }
    List<String> rules = AdviceText.rules(failures);
    if (!rules.isEmpty() || AdviceText.mayAccept(failures)) {
      out.accept("");
    }
    if (!rules.isEmpty()) {
      out.accept(RuleGuide.links(rules));
    }
    if (AdviceText.mayAccept(failures)) {
      out.accept(AdviceText.ACCEPT);
    }
  }

  /// Names or counts every file that an exception would accept.
  private void showFiles(WheelGroup group, String indent) {
    List<Finding> files = group.files();
    List<List<Finding>> folders = CodeText.byFolder(files);
    int shown = 0;
    while (shown < folders.size()
        && shown < (isUrgent(folders.get(shown).getFirst()) ? MOST_FILES : FEW_FILES)) {
      List<Finding> alike = folders.get(shown);
      Finding first = alike.getFirst();
      if (shown > 0 || !group.summary().startsWith(CodeText.headline(first))) {
        out.accept(indent + CodeText.headline(alike));
      }
      if (shown == 0 || first.role() != FileRole.DATA) {
        CodeText.preview(first, shown == 0 || isUrgent(first) ? MOST_LINES : 1)
            .forEach(code -> out.accept(indent + "  " + code));
      }
      shown++;
    }
    // The first line counts all files, and not those of its folder.
    List<Finding> rest =
        Stream.concat(
                folders.stream().limit(1).flatMap(alike -> alike.stream().skip(1)),
                folders.stream().skip(shown).flatMap(List::stream))
            .toList();
    if (!rest.isEmpty()) {
      out.accept(indent + CodeText.more(rest) + "; -v shows all");
    }
  }

  private static boolean isUrgent(Finding file) {
    return file.role() == FileRole.STARTUP || (file.role() == FileRole.CODE && file.changesLines());
  }

  /// Everything that is known of a wheel.
  private void explain(Verification.Entry entry, boolean nameFile, Map<Finding, String> printed) {
    VerificationResult wheel = entry.wheel();
    Set<Finding> accepted = entry.review().acceptedFindings();
    List<Finding> findings =
        wheel.findings().stream().filter(one -> !one.isNote() && !accepted.contains(one)).toList();
    List<String> lines = new ArrayList<>();
    wheel
        .publication()
        .publisher()
        .filter(publisher -> !publisher.name().isEmpty())
        .ifPresent(publisher ->
            lines.add("published by " + publisher + ", as the index says (not verified)"));
    wheel.votes().map(Votes::toString).ifPresent(lines::add);
    lines.addAll(wheel.rebuild().remarks());
    wheel.notes().forEach(note -> lines.add("note: " + CodeText.headline(note)));
    if (lines.isEmpty() && findings.isEmpty()) {
      return;
    }
    out.accept("");
    out.accept(
        (nameFile ? wheel.artifact().filename() : wheel.artifact().subject())
            + ": "
            + wheel.word()
            + (findings.isEmpty()
                ? ""
                : wheel.result() == Result.UNKNOWN
                    ? " (- published, + source)"
                    : " (- published, + rebuilt)"));
    lines.forEach(line -> out.accept("  " + line));
    explain(findings, wheel.artifact().filename(), printed);
  }

  private void explain(WheelGroup release, Map<Finding, String> printed) {
    RepositoryOutcome outcome = release.wheel().repository().orElseThrow();
    out.accept("");
    out.accept(
        release.wheel().artifact().subject()
            + ": "
            + outcome.word()
            + (outcome.files().isEmpty() ? "" : " (- published, + commit)"));
    release.source().ifPresent(source -> out.accept("  " + source));
    outcome.obstacles().forEach(one -> out.accept("  " + one.sentence()));
    outcome.notes().forEach(note -> out.accept("  note: " + note));
    Set<Finding> accepted = release.review().acceptedFindings();
    explain(
        outcome.files().stream().filter(one -> !accepted.contains(one)).toList(),
        release.names(),
        printed);
  }

  private void explain(List<Finding> findings, String filename, Map<Finding, String> printed) {
    for (Finding finding : findings) {
      out.accept(
          "  "
              + CodeText.name(finding)
              + ": "
              + ResultText.what(finding)
              + (finding.rule() == Rule.CHANGED_SINCE_ACCEPTED
                  ? " (- published, + accepted)"
                  : ""));
      String earlier = finding.excerpt().isEmpty() ? null : printed.putIfAbsent(finding, filename);
      if (earlier != null) {
        out.accept("      see " + earlier + " above");
        continue;
      }
      for (Difference listing : finding.listings()) {
        out.accept("    " + listing.place() + " (published | rebuilt)");
        listing.lines().forEach(line -> out.accept("      " + line));
      }
      Preview.changes(finding)
          .limit(finding.concern().result() == Result.DIFFERS ? Long.MAX_VALUE : 10)
          .forEach(line -> out.accept("      " + line));
      finding
          .excerpt()
          .ifPresent(text -> CodeText.numbered(text).forEach(line -> out.accept("    " + line)));
    }
  }
}
