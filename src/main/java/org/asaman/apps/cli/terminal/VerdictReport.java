package org.asaman.apps.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.apps.report.ReportJson;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.compare.Influence;
import org.asaman.proof.stress.BuildScripts;
import org.asaman.proof.stress.FindingText;
import org.asaman.proof.stress.StressFinding;
import org.asaman.proof.stress.Verdict;

/// What the rebuilds of a run came to: as text, as JSON and as a page.
///
/// @param projects folders that were built, to name the lines that may be to blame
public record VerdictReport(
    Console console, boolean quiet, ResultFiles files, List<Path> projects) {
  /// So many members are named; the rest are counted.
  private static final int MOST = 5;

  /// Prints and writes the verdicts and gives the exit code.
  public int of(List<Verdict> verdicts) {
    if (!quiet) {
      table(verdicts);
    }
    verdicts.stream().filter(verdict -> !verdict.isReproducible()).forEach(this::explain);
    notes(verdicts);
    if (!quiet) {
      verdicts.forEach(this::naked);
      sum(verdicts);
    }
    files.write(console, ReportJson.verdicts(ProgramVersion.text(), verdicts));
    return verdicts.stream().allMatch(Verdict::isReproducible) ? ExitCode.OK : ExitCode.FAILED;
  }

  private void table(List<Verdict> verdicts) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PACKAGE", "VERSION", "WHEEL", "SHA256", "REBUILDS", "TIME", "VERDICT"));
    for (Verdict verdict : verdicts) {
      rows.add(
          List.of(
              verdict.name(),
              verdict.version(),
              verdict.filename(),
              verdict.sha256().isEmpty() ? "" : verdict.sha256().substring(0, 12),
              "" + verdict.rebuilds().size(),
              LiveProgress.time(verdict.time().toNanos()),
              verdict.result().toString()));
    }
    console.table(rows);
  }

  private void explain(Verdict verdict) {
    console.line("");
    console.line(
        (verdict.isSdist() ? verdict.filename() : verdict.subject()) + ": " + verdict.result());
    verdict
        .problem()
        .ifPresent(
            problem -> ProblemFormatter.lines(problem).forEach(line -> console.line("  " + line)));
    verdict.causes().forEach(this::tell);
  }

  /// What makes verdicts weaker than they could be: each note once, with whom it is about.
  private void notes(List<Verdict> verdicts) {
    Map<String, List<String>> notes = new LinkedHashMap<>();
    for (Verdict verdict : verdicts) {
      for (String note : verdict.notes()) {
        notes.computeIfAbsent(note, _ -> new ArrayList<>()).add(verdict.subject());
      }
    }
    notes.forEach((note, subjects) -> {
      console.line("");
      String names = ProblemFormatter.abbreviateList(subjects.stream().distinct().toList(), MOST);
      console.resultNote(Message.of(note + " (" + names + ")"));
    });
  }

  /// What changes the wheel, with asaman and without it.
  private void naked(Verdict verdict) {
    List<StressFinding> naked = verdict.naked().orElse(List.of());
    if (naked.isEmpty()) {
      return;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("WHAT CHANGES", "BUILT WITH ASAMAN", "WITH OTHER TOOLS"));
    Stream.of(verdict.causes(), naked)
        .flatMap(List::stream)
        .map(StressFinding::influence)
        .distinct()
        .forEach(influence ->
            rows.add(
                List.of(
                    influence.toString(),
                    says(verdict.causes(), influence),
                    says(naked, influence))));
    console.line("");
    console.line(verdict.subject() + ":");
    console.table(rows);
    List<StressFinding> untold =
        naked.stream()
            .filter(finding -> says(verdict.causes(), finding.influence()).equals("same"))
            .toList();
    if (!untold.isEmpty()) {
      console.line("");
      console.line("What you can change in the project:");
      untold.forEach(this::tell);
    }
  }

  private static String says(List<StressFinding> findings, Influence influence) {
    return findings.stream().anyMatch(one -> one.influence() == influence) ? "different" : "same";
  }

  private void tell(StressFinding finding) {
    console.line("  " + finding.influence() + " - " + FindingText.detail(finding));
    List<String> members = finding.members();
    if (members.size() > 1) {
      console.line("    in " + ProblemFormatter.abbreviateList(members, MOST));
    }

    projects.stream()
        .flatMap(project -> BuildScripts.suspects(project, finding.influence()).stream())
        .limit(MOST)
        .forEach(line -> console.line("    look at " + line));
    console.resultHint(FindingText.hint(finding));
  }

  private void sum(List<Verdict> verdicts) {

    List<List<StressFinding>> tried = verdicts.stream().flatMap(v -> v.naked().stream()).toList();
    console.line("");
    if (verdicts.stream().anyMatch(Verdict::isSdist)) {
      count(verdicts.stream().filter(Verdict::isSdist).toList(), "source distribution");
    }
    count(verdicts.stream().filter(verdict -> !verdict.isSdist()).toList(), "wheel");
    if (!tried.isEmpty()) {
      console.line(
          "with other tools, and SOURCE_DATE_EPOCH set: "
              + tried.stream().filter(List::isEmpty).count()
              + " of "
              + tried.size());
    }
  }

  private void count(List<Verdict> verdicts, String kind) {
    console.line(
        verdicts.stream().filter(Verdict::isReproducible).count()
            + " of "
            + verdicts.size()
            + " "
            + kind
            + (verdicts.size() == 1 ? " is" : "s are")
            + " reproducible");
  }
}
