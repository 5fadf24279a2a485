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
import org.asaman.proof.compare.ArchiveComparer;
import org.asaman.proof.compare.ArchiveComparisonResult;
import org.asaman.proof.compare.ArchiveSimilarityLevel;
import org.asaman.proof.compare.BuildInputDifference;
import org.asaman.proof.compare.BuildRecordInputComparer;
import org.asaman.proof.model.ArchiveDifference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `asaman diff`: how alike two wheels or sdists are, and in what they differ.
@Command(
    name = "diff",
    customSynopsis = "asaman diff A B [--json FILE] [--html FILE]",
    header = "Show how two wheels or source distributions differ.",
    description =
        "The result is identical, same files, metadata-only or different. If both wheels have their"
            + " build records beside them, shows first which inputs differ.",
    exitCodeList = {"0:identical", "1:not identical"})
public final class DiffCommand extends ProgramCommand {
  private static final int MOST_PLACES = 200;

  @Parameters(index = "0", paramLabel = "A", description = "A wheel or a source distribution.")
  Path left = Path.of("");

  @Parameters(index = "1", paramLabel = "B", description = "The one to compare it with.")
  Path right = Path.of("");

  @Mixin ReportFileWriter files = new ReportFileWriter();

  @Override
  public Integer call() {
    files.prepare(console);
    ArchiveComparisonResult comparison = ArchiveComparer.ofFunctions().compare(left, right);
    List<BuildInputDifference> inputs = inputs();
    print(comparison, inputs);
    files.write(console, JsonReportFormatter.comparison(AsamanVersion.text(), comparison, inputs));
    return comparison.grade() == ArchiveSimilarityLevel.IDENTICAL ? ExitCode.OK : ExitCode.FAILED;
  }

  /// What the records say, where there are two.
  private List<BuildInputDifference> inputs() {
    Path leftRecord = Path.of(left + BuildRecord.SUFFIX);
    Path rightRecord = Path.of(right + BuildRecord.SUFFIX);
    return Files.isRegularFile(leftRecord) && Files.isRegularFile(rightRecord)
        ? BuildRecordInputComparer.between(
            BuildRecord.read(leftRecord), BuildRecord.read(rightRecord))
        : List.of();
  }

  /// The grade, differing inputs, then what differs by member.
  private void print(ArchiveComparisonResult comparison, List<BuildInputDifference> inputs) {
    // In the results of verify, `equivalent` is about machine code.
    Object grade =
        comparison.grade() == ArchiveSimilarityLevel.EQUIVALENT ? "same files" : comparison.grade();
    console.line(grade + ": " + comparison.left() + " and " + comparison.right());
    if (!inputs.isEmpty()) {
      heading("inputs");
      for (BuildInputDifference input : inputs) {
        console.line("  " + input.input() + " " + input.what());
        sides(input.left(), input.right());
      }
    }
    Map<String, List<ArchiveDifference>> members = new LinkedHashMap<>();
    comparison.differences().stream()
        .limit(MOST_PLACES)
        .forEach(difference ->
            members.computeIfAbsent(difference.member(), _ -> new ArrayList<>()).add(difference));
    members.forEach((member, differences) -> {
      heading(member.isEmpty() ? "the archive" : member);
      differences.forEach(this::print);
    });
    int untold = comparison.differences().size() - MOST_PLACES;
    if (untold > 0) {
      console.line("");
      console.line("and " + untold + " more; --json FILE has them");
    }
  }

  private void heading(String text) {
    console.line("");
    console.line("", text, "bold");
  }

  private void print(ArchiveDifference difference) {
    console.line("  " + difference.kind() + " " + difference.place());
    boolean isArchive = difference.kind() == ArchiveDifference.Kind.ARCHIVE;
    // A line that itself says what one side has.
    boolean said =
        difference.lines().stream().anyMatch(line -> isArchive || line.matches("[-+].*"));
    if (!said) {
      sides(difference.left(), difference.right());
    }
    difference.lines().forEach(this::side);
  }

  private void sides(String left, String right) {
    if (!left.isEmpty()) {
      side("-" + left);
    }
    if (!right.isEmpty()) {
      side("+" + right);
    }
  }

  /// A line that says what one side has, or both.
  private void side(String line) {
    String colour = line.startsWith("-") ? "red" : line.startsWith("+") ? "green" : "";
    console.line("    ", line, colour);
  }
}
