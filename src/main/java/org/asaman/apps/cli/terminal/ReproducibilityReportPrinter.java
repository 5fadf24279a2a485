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
import org.asaman.proof.compare.diff.BuildDifferenceCause;
import org.asaman.proof.stress.BuildScriptNondeterminismScanner;
import org.asaman.proof.stress.NondeterminismFinding;
import org.asaman.proof.stress.NondeterminismFindingFormatter;
import org.asaman.proof.stress.WheelReproducibilityResult;

/// Reports the results of a reproducibility check as text, and optionally as JSON and HTML.
///
/// @param projectDirectories the built projects, whose build scripts are searched for lines that
///   may cause a difference
public record ReproducibilityReportPrinter(
    Console console, boolean quiet, ReportFileWriter reportWriter, List<Path> projectDirectories) {
  private static final int MAX_LISTED_ITEMS = 5;

  /// Prints the results, writes the requested report files, and returns the exit code.
  public int printResults(List<WheelReproducibilityResult> verdicts) {
    if (!quiet) {
      printTable(verdicts);
    }
    verdicts.stream()
        .filter(verdict -> !verdict.isReproducible())
        .forEach(this::printFailureDetails);
    printNotes(verdicts);
    if (!quiet) {
      verdicts.forEach(this::printComparisonWithoutAsaman);
      printSummary(verdicts);
    }
    reportWriter.writeReports(
        console, JsonReportFormatter.verdicts(AsamanVersion.nameAndVersion(), verdicts));
    return verdicts.stream().allMatch(WheelReproducibilityResult::isReproducible)
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  private void printTable(List<WheelReproducibilityResult> verdicts) {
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
              LiveProgressDisplay.formatDuration(verdict.duration().toNanos()),
              verdict.verdict().toString()));
    }
    console.printTable(rows);
  }

  private void printFailureDetails(WheelReproducibilityResult verdict) {
    console.printLine("");
    console.printLine(
        (verdict.isSdist() ? verdict.filename() : verdict.displayName())
            + ": "
            + verdict.verdict());
    verdict
        .problem()
        .ifPresent(problem ->
            ProblemFormatter.lines(problem).forEach(line -> console.printLine("  " + line)));
    verdict.causes().forEach(this::printFinding);
  }

  /// Prints each note about a limitation of the check once, followed by the affected packages.
  private void printNotes(List<WheelReproducibilityResult> verdicts) {
    Map<String, List<String>> subjectsByNote = new LinkedHashMap<>();
    for (WheelReproducibilityResult verdict : verdicts) {
      for (String note : verdict.notes()) {
        subjectsByNote.computeIfAbsent(note, _ -> new ArrayList<>()).add(verdict.displayName());
      }
    }
    subjectsByNote.forEach((note, subjects) -> {
      console.printLine("");
      String names =
          ProblemFormatter.abbreviateList(subjects.stream().distinct().toList(), MAX_LISTED_ITEMS);
      console.resultNote(Message.of(note + " (" + names + ")"));
    });
  }

  /// Prints a table of the conditions that change the wheel, comparing builds with and without
  /// asaman. Prints nothing unless a build without asaman differed.
  private void printComparisonWithoutAsaman(WheelReproducibilityResult verdict) {
    List<NondeterminismFinding> findingsWithoutAsaman =
        verdict.causesWithoutAsaman().orElse(List.of());
    if (findingsWithoutAsaman.isEmpty()) {
      return;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("WHAT CHANGES", "BUILT WITH ASAMAN", "WITH OTHER TOOLS"));
    Stream.of(verdict.causes(), findingsWithoutAsaman)
        .flatMap(List::stream)
        .map(NondeterminismFinding::cause)
        .distinct()
        .forEach(cause ->
            rows.add(
                List.of(
                    cause.toString(),
                    formatSameOrDifferent(verdict.causes(), cause),
                    formatSameOrDifferent(findingsWithoutAsaman, cause))));
    console.printLine("");
    console.printLine(verdict.displayName() + ":");
    console.printTable(rows);
    List<NondeterminismFinding> unreportedFindings =
        findingsWithoutAsaman.stream()
            .filter(
                finding -> formatSameOrDifferent(verdict.causes(), finding.cause()).equals("same"))
            .toList();
    if (!unreportedFindings.isEmpty()) {
      console.printLine("");
      console.printLine("What you can change in the project:");
      unreportedFindings.forEach(this::printFinding);
    }
  }

  private static String formatSameOrDifferent(
      List<NondeterminismFinding> findings, BuildDifferenceCause cause) {
    return findings.stream().anyMatch(finding -> finding.cause() == cause) ? "different" : "same";
  }

  private void printFinding(NondeterminismFinding finding) {
    console.printLine(
        "  " + finding.cause() + " - " + NondeterminismFindingFormatter.formatDetail(finding));
    List<String> members = finding.affectedMembers();
    if (members.size() > 1) {
      console.printLine("    in " + ProblemFormatter.abbreviateList(members, MAX_LISTED_ITEMS));
    }

    projectDirectories.stream()
        .flatMap(project ->
            BuildScriptNondeterminismScanner.findSuspectLines(project, finding.cause()).stream())
        .limit(MAX_LISTED_ITEMS)
        .forEach(line -> console.printLine("    look at " + line));
    console.resultHint(NondeterminismFindingFormatter.formatHint(finding));
  }

  private void printSummary(List<WheelReproducibilityResult> verdicts) {

    List<List<NondeterminismFinding>> resultsWithoutAsaman =
        verdicts.stream().flatMap(verdict -> verdict.causesWithoutAsaman().stream()).toList();
    console.printLine("");
    if (verdicts.stream().anyMatch(WheelReproducibilityResult::isSdist)) {
      printReproducibleCount(
          verdicts.stream().filter(WheelReproducibilityResult::isSdist).toList(),
          "source distribution");
    }
    printReproducibleCount(
        verdicts.stream().filter(verdict -> !verdict.isSdist()).toList(), "wheel");
    if (!resultsWithoutAsaman.isEmpty()) {
      console.printLine(
          "reproducible with other tools, and SOURCE_DATE_EPOCH set: "
              + resultsWithoutAsaman.stream().filter(List::isEmpty).count()
              + " of "
              + resultsWithoutAsaman.size());
    }
  }

  private void printReproducibleCount(
      List<WheelReproducibilityResult> verdicts, String distributionType) {
    console.printLine(
        verdicts.stream().filter(WheelReproducibilityResult::isReproducible).count()
            + " of "
            + verdicts.size()
            + " "
            + distributionType
            + (verdicts.size() == 1 ? " is" : "s are")
            + " reproducible");
  }
}
