package org.asaman.cli.terminal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.compare.diff.BuildDifferenceCause;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.gate.Gate;
import org.asaman.gate.facts.Fact;
import org.asaman.rebuild.reproducibility.NondeterminismFinding;
import org.asaman.rebuild.reproducibility.NondeterminismFindingFormatter;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;
import org.asaman.report.JsonReportFormatter;
import org.asaman.stress.BuildScriptNondeterminismScanner;

/// Reports the results of a reproducibility check as text, and optionally as JSON and HTML.
///
/// @param projectDirectories the source directories to search for build script lines that may make
///   a wheel unreproducible
public record ReproducibilityReportPrinter(
    Console console, boolean quiet, ReportFileWriter reportWriter, List<Path> projectDirectories) {
  private static final int MAX_LISTED_ITEMS = 5;

  /// Prints the results, writes the requested report files, and returns the exit code.
  public int printResults(List<WheelReproducibilityResult> results) {
    if (!quiet) {
      printTable(results);
    }
    results.stream().filter(result -> !result.isReproducible()).forEach(this::printFailureDetails);
    printNotes(results);
    if (!quiet) {
      results.forEach(this::printComparisonWithOtherTools);
      printSummary(results);
    }
    reportWriter.writeReports(
        console,
        () ->
            JsonReportFormatter.formatReproducibilityReport(
                AsamanVersion.nameAndVersion(), results));
    return results.stream()
            .map(result ->
                result.isReproducible() ? Fact.IS_REPRODUCIBLE : Fact.DIFFERS_FROM_REBUILD)
            .allMatch(Gate::passes)
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  private void printTable(List<WheelReproducibilityResult> results) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PACKAGE", "VERSION", "WHEEL", "SHA256", "REBUILDS", "TIME", "VERDICT"));
    for (WheelReproducibilityResult result : results) {
      rows.add(
          List.of(
              result.name(),
              result.version(),
              result.filename(),
              result.sha256().isEmpty() ? "" : result.sha256().substring(0, 12),
              "" + result.rebuilds().size(),
              LiveProgressDisplay.formatDuration(result.duration()),
              result.verdict().toString()));
    }
    console.printTable(rows);
  }

  private void printFailureDetails(WheelReproducibilityResult result) {
    console.printLine("");
    console.printLine(
        (result.isSdist() ? result.filename() : result.displayName()) + ": " + result.verdict());
    result
        .problem()
        .ifPresent(
            problem -> ProblemFormatter.messages(problem).forEach(console.resultPrinter()::error));
    result.causes().forEach(this::printFinding);
  }

  /// Prints each distinct note, such as `building at another date was not tested`, with the
  /// packages that it applies to.
  private void printNotes(List<WheelReproducibilityResult> results) {
    Map<String, Set<String>> subjectsByNote = new LinkedHashMap<>();
    for (WheelReproducibilityResult result : results) {
      for (String note : result.notes()) {
        subjectsByNote.computeIfAbsent(note, _ -> new LinkedHashSet<>()).add(result.displayName());
      }
    }
    subjectsByNote.forEach((note, subjects) -> {
      console.printLine("");
      String names = ProblemFormatter.abbreviateList(subjects, MAX_LISTED_ITEMS);
      console.resultPrinter().note(Message.of(note + " (" + names + ")"));
    });
  }

  /// Prints a table that compares how reproducible the wheel is when built with asaman and when
  /// built with other tools.
  private void printComparisonWithOtherTools(WheelReproducibilityResult result) {
    List<NondeterminismFinding> findingsWithoutAsaman =
        result.causesWithoutAsaman().orElse(List.of());
    if (findingsWithoutAsaman.isEmpty()) {
      return;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("WHAT CHANGES", "BUILT WITH ASAMAN", "WITH OTHER TOOLS"));
    List<BuildDifferenceCause> withAsaman = causesOf(result.causes());
    List<BuildDifferenceCause> withOthers = causesOf(findingsWithoutAsaman);
    for (BuildDifferenceCause cause :
        Stream.concat(withAsaman.stream(), withOthers.stream()).distinct().toList()) {
      rows.add(
          List.of(
              cause.toString(),
              withAsaman.contains(cause) ? "different" : "same",
              withOthers.contains(cause) ? "different" : "same"));
    }
    console.printLine("");
    console.printLine(result.displayName() + ":");
    console.printTable(rows);
    List<NondeterminismFinding> unreportedFindings =
        findingsWithoutAsaman.stream()
            .filter(finding -> !withAsaman.contains(finding.cause()))
            .toList();
    if (!unreportedFindings.isEmpty()) {
      console.printLine("");
      console.printLine("What you can change in the project:");
      unreportedFindings.forEach(this::printFinding);
    }
  }

  private static List<BuildDifferenceCause> causesOf(List<NondeterminismFinding> findings) {
    return findings.stream().map(NondeterminismFinding::cause).toList();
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
    console.printResultHint(NondeterminismFindingFormatter.formatHint(finding));
  }

  private void printSummary(List<WheelReproducibilityResult> results) {

    List<List<NondeterminismFinding>> resultsWithoutAsaman =
        results.stream().flatMap(result -> result.causesWithoutAsaman().stream()).toList();
    console.printLine("");
    if (results.stream().anyMatch(WheelReproducibilityResult::isSdist)) {
      printReproducibleCount(
          results.stream().filter(WheelReproducibilityResult::isSdist).toList(),
          "source distribution");
    }
    printReproducibleCount(results.stream().filter(result -> !result.isSdist()).toList(), "wheel");
    if (!resultsWithoutAsaman.isEmpty()) {
      console.printLine(
          "reproducible with other tools, and SOURCE_DATE_EPOCH set: "
              + resultsWithoutAsaman.stream().filter(List::isEmpty).count()
              + " of "
              + resultsWithoutAsaman.size());
    }
  }

  private void printReproducibleCount(
      List<WheelReproducibilityResult> results, String distributionType) {
    long count = results.stream().filter(WheelReproducibilityResult::isReproducible).count();
    String total = ProblemFormatter.pluralize(results.size(), distributionType);
    console.printLine(
        count + " of " + total + (results.size() == 1 ? " is" : " are") + " reproducible");
  }
}
