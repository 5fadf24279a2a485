package org.asaman.apps.cli.commands;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.asaman.apps.cli.terminal.AsamanVersion;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.ReportFileWriter;
import org.asaman.apps.report.JsonReportFormatter;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.Hint;
import org.asaman.proof.compare.diff.ArchiveComparer;
import org.asaman.proof.compare.diff.ArchiveComparisonResult;
import org.asaman.proof.compare.diff.ArchiveSimilarityLevel;
import org.asaman.proof.compare.diff.BuildInputComparer;
import org.asaman.proof.compare.diff.BuildInputDifference;
import org.asaman.proof.result.ArchiveDifference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Implements `asaman diff`, which shows the differences between two wheels or two sdists.
@Command(
    name = "diff",
    customSynopsis = "asaman diff A B [--json FILE] [--html FILE]",
    header = "Show how two wheels or source distributions differ.",
    description =
        "The result is `identical`, `same files`, `metadata-only` or `different`. If"
            + " asaman's build records are next to both wheels, differences between their build"
            + " inputs are shown first.",
    exitCodeList = {"0:the files are identical", "1:the files differ"})
public final class DiffCommand extends AbstractCliCommand {
  private static final int MAX_PRINTED_DIFFERENCES = 200;

  @Parameters(index = "0", paramLabel = "A", description = "A wheel or a source distribution.")
  Path leftArchive = Path.of("");

  @Parameters(index = "1", paramLabel = "B", description = "The file to compare it with.")
  Path rightArchive = Path.of("");

  @Mixin ReportFileWriter reportWriter = new ReportFileWriter();

  @Override
  public Integer call() {
    reportWriter.prepare(console);
    ArchiveComparisonResult comparison =
        new ArchiveComparer(/* comparesFunctions= */ true).compare(leftArchive, rightArchive);
    List<BuildInputDifference> inputDifferences = compareBuildInputs();
    printComparison(comparison, inputDifferences);
    reportWriter.writeReports(
        console,
        JsonReportFormatter.formatDiffReport(
            AsamanVersion.nameAndVersion(), comparison, inputDifferences));
    return comparison.grade() == ArchiveSimilarityLevel.IDENTICAL ? ExitCode.OK : ExitCode.FAILED;
  }

  /// Compares the build inputs that asaman recorded in a `.build.json` file next to each archive.
  /// Returns an empty list if a `.build.json` file is missing.
  private List<BuildInputDifference> compareBuildInputs() {
    Path leftRecord = Path.of(leftArchive + BuildRecord.SUFFIX);
    Path rightRecord = Path.of(rightArchive + BuildRecord.SUFFIX);
    return Files.isRegularFile(leftRecord) && Files.isRegularFile(rightRecord)
        ? BuildInputComparer.findDifferences(
            BuildRecord.read(leftRecord), BuildRecord.read(rightRecord))
        : List.of();
  }

  /// Prints the overall result, then the differing build inputs, then the differences for each
  /// archive member.
  private void printComparison(
      ArchiveComparisonResult comparison, List<BuildInputDifference> inputDifferences) {
    // Print "same files", because `asaman verify` uses "equivalent" for matching machine code.
    Object similarityLabel =
        comparison.grade() == ArchiveSimilarityLevel.EQUIVALENT ? "same files" : comparison.grade();
    console.printLine(similarityLabel + ": " + comparison.left() + " and " + comparison.right());
    if (!inputDifferences.isEmpty()) {
      printHeading("inputs");
      for (BuildInputDifference input : inputDifferences) {
        console.printLine("  " + input.input() + " " + input.what());
        printLeftAndRightValues(input.left(), input.right());
      }
    }
    Map<String, List<ArchiveDifference>> differencesByMember = new LinkedHashMap<>();
    comparison.differences().stream()
        .limit(MAX_PRINTED_DIFFERENCES)
        .forEach(difference ->
            differencesByMember
                .computeIfAbsent(difference.member(), _ -> new ArrayList<>())
                .add(difference));
    differencesByMember.forEach((member, differences) -> {
      printHeading(member.isEmpty() ? "the archive" : member);
      differences.forEach(this::printDifference);
    });
    int omittedCount = comparison.differences().size() - MAX_PRINTED_DIFFERENCES;
    if (omittedCount > 0) {
      console.printLine("");
      console.printLine("and " + omittedCount + " more");
      console.printResultHint(Hint.of("to list all differences, pass `--json` with a file name"));
    }
  }

  private void printHeading(String text) {
    console.printLine("");
    console.printStyledLine("", text, "bold");
  }

  private void printDifference(ArchiveDifference difference) {
    console.printLine("  " + difference.kind() + " " + difference.place());
    boolean isArchive = difference.kind() == ArchiveDifference.Kind.ARCHIVE;
    // Print the left and right values only if the diff lines do not already show them.
    boolean linesShowValues =
        difference.lines().stream().anyMatch(line -> isArchive || line.matches("[-+].*"));
    if (!linesShowValues) {
      printLeftAndRightValues(difference.left(), difference.right());
    }
    difference.lines().forEach(this::printDiffLine);
  }

  private void printLeftAndRightValues(String leftValue, String rightValue) {
    if (!leftValue.isEmpty()) {
      printDiffLine("-" + leftValue);
    }
    if (!rightValue.isEmpty()) {
      printDiffLine("+" + rightValue);
    }
  }

  /// Prints an indented diff line, in red for a removal (`-`) and in green for an addition (`+`).
  private void printDiffLine(String line) {
    String colour = line.startsWith("-") ? "red" : line.startsWith("+") ? "green" : "";
    console.printStyledLine("    ", line, colour);
  }
}
