package org.asaman.apps.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.apps.report.JsonReportFormatter;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.compare.BuildDifferenceCause;
import org.asaman.proof.stress.BuildScriptNondeterminismScanner;
import org.asaman.proof.stress.NondeterminismFinding;
import org.asaman.proof.stress.NondeterminismFindingFormatter;
import org.asaman.proof.stress.WheelReproducibilityResult;

/// What the rebuilds of a run came to: as text, as JSON and as a page.
///
/// @param projects folders that were built, to name the lines that may be to blame
public record ReproducibilityReportPrinter(
    Console console, boolean quiet, ReportFileWriter files, List<Path> projects) {
  /// So many members are named; the rest are counted.
  private static final int MOST = 5;

  /// Prints and writes the verdicts and gives the exit code.
  public int of(List<WheelReproducibilityResult> verdicts) {
    if (!quiet) {
      table(verdicts);
    }
    verdicts.stream().filter(verdict -> !verdict.isReproducible()).forEach(this::explain);
    notes(verdicts);
    if (!quiet) {
      verdicts.forEach(this::naked);
      sum(verdicts);
    }
    files.write(console, JsonReportFormatter.verdicts(AsamanVersion.text(), verdicts));
    return verdicts.stream().allMatch(WheelReproducibilityResult::isReproducible)
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  private void table(List<WheelReproducibilityResult> verdicts) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PACKAGE", "VERSION", "WHEEL", "SHA256", "REBUILDS", "TIME", "VERDICT"));
    for (WheelReproducibilityResult verdict : verdicts) {
      rows.add(
          List.of(
              verdict.name(),
              verdict.version(),
              verdict.filename(),
              verdict.sha256().isEmpty() ? "" : verdict.sha256().substring(0, 12),
              "" + verdict.rebuilds().size(),
              LiveProgressDisplay.time(verdict.time().toNanos()),
              verdict.result().toString()));
    }
    console.table(rows);
  }

  private void explain(WheelReproducibilityResult verdict) {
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
  private void notes(List<WheelReproducibilityResult> verdicts) {
    Map<String, List<String>> notes = new LinkedHashMap<>();
    for (WheelReproducibilityResult verdict : verdicts) {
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
  private void naked(WheelReproducibilityResult verdict) {
    List<NondeterminismFinding> naked = verdict.naked().orElse(List.of());
    if (naked.isEmpty()) {
      return;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("WHAT CHANGES", "BUILT WITH ASAMAN", "WITH OTHER TOOLS"));
    Stream.of(verdict.causes(), naked)
        .flatMap(List::stream)
        .map(NondeterminismFinding::influence)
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
    List<NondeterminismFinding> untold =
        naked.stream()
            .filter(finding -> says(verdict.causes(), finding.influence()).equals("same"))
            .toList();
    if (!untold.isEmpty()) {
      console.line("");
      console.line("What you can change in the project:");
      untold.forEach(this::tell);
    }
  }

  private static String says(List<NondeterminismFinding> findings, BuildDifferenceCause influence) {
    return findings.stream().anyMatch(one -> one.influence() == influence) ? "different" : "same";
  }

  private void tell(NondeterminismFinding finding) {
    console.line(
        "  " + finding.influence() + " - " + NondeterminismFindingFormatter.detail(finding));
    List<String> members = finding.members();
    if (members.size() > 1) {
      console.line("    in " + ProblemFormatter.abbreviateList(members, MOST));
    }

    projects.stream()
        .flatMap(project ->
            BuildScriptNondeterminismScanner.suspects(project, finding.influence()).stream())
        .limit(MOST)
        .forEach(line -> console.line("    look at " + line));
    console.resultHint(NondeterminismFindingFormatter.hint(finding));
  }

  private void sum(List<WheelReproducibilityResult> verdicts) {

    List<List<NondeterminismFinding>> tried =
        verdicts.stream().flatMap(v -> v.naked().stream()).toList();
    console.line("");
    if (verdicts.stream().anyMatch(WheelReproducibilityResult::isSdist)) {
      count(
          verdicts.stream().filter(WheelReproducibilityResult::isSdist).toList(),
          "source distribution");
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

  private void count(List<WheelReproducibilityResult> verdicts, String kind) {
    console.line(
        verdicts.stream().filter(WheelReproducibilityResult::isReproducible).count()
            + " of "
            + verdicts.size()
            + " "
            + kind
            + (verdicts.size() == 1 ? " is" : "s are")
            + " reproducible");
  }
}
