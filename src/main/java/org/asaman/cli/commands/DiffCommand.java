package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.check.compare.diff.ArchiveComparer;
import org.asaman.check.compare.diff.ArchiveComparisonResult;
import org.asaman.check.compare.diff.ArchiveSimilarityLevel;
import org.asaman.check.compare.diff.BuildInputComparer;
import org.asaman.check.compare.diff.BuildInputDifference;
import org.asaman.check.compare.diff.ChangedFileFinder;
import org.asaman.check.input.VerifyCommandArgumentParser;
import org.asaman.cli.terminal.AsamanVersion;
import org.asaman.cli.terminal.ChangedFilesPrinter;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.ReportFileWriter;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.machinecode.ElfEquivalenceProver;
import org.asaman.rebuild.service.ReleaseComparer;
import org.asaman.report.JsonReportFormatter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `asaman diff`, which shows the differences between two wheels, sdists or releases.
@Command(
    name = "diff",
    customSynopsis = "asaman diff A B [OPTIONS]",
    header = "Show how two releases, wheels or source distributions differ.",
    description =
        "The result is `identical`, `same files`, `metadata-only` or `different`. For"
            + " NAME==VERSION, downloads a file that your project has locked, if there is one, and"
            + " shows the changed lines. If asaman's build records are next to two wheels,"
            + " differences between their build inputs are shown first.",
    exitCodeList = {"0:the files are identical", "1:the files differ"},
    footer = {
      "asaman diff six==1.16.0 six==1.17.0   read an update",
      "asaman diff old.whl new.whl           compare two builds"
    })
public final class DiffCommand extends AbstractCliCommand {
  private static final int MAX_PRINTED_DIFFERENCES = 200;

  @Parameters(
      index = "0",
      paramLabel = "A",
      description = "NAME==VERSION, a wheel or a source distribution.")
  String leftArgument = "";

  @Parameters(
      index = "1",
      paramLabel = "B",
      description = "The release or file to compare it with.")
  String rightArgument = "";

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      description =
          "The lock or requirements file that has the hashes and the index of the releases"
              + " (default: found in the current directory).")
  List<Path> requirementsFiles = List.of();

  @Mixin ReportFileWriter reportWriter = new ReportFileWriter();
  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();

  @Override
  protected void adaptSharedOptions() {
    removeBuildOptions("--no-hash", "--with-index", "--exclude-newer");
    setOptionDescription("--verbose", "Show every changed line of two releases.");
    setOptionDescription("--quiet", "Hide the progress of downloads.");
    setOptionDescription(
        "--python",
        "Compare the wheels for this Python: a version such as 3.15, or a path (default: the"
            + " project's, or python3).");
  }

  @Override
  List<OptionSetting> readSettings() {
    if (!isRelease(leftArgument) && !isRelease(rightArgument)) {
      return List.of();
    }
    Path file =
        findDependencyFiles().stream()
            .findFirst()
            .map(ProjectDependencyFiles::settingsLookupPath)
            .orElse(Path.of("pyproject.toml"));
    ProjectConfig config = SettingsFiles.beside(file);
    // Take the index options from `[tool.asaman.sync]`, but ignore its `python` setting, because
    // those Python versions may not be installed here.
    return config.forInput(file).options().stream()
        .filter(option -> option.key() != SettingKey.PYTHON || config.options().contains(option))
        .toList();
  }

  private List<Path> findDependencyFiles() {
    return requirementsFiles.isEmpty()
        ? VerifyCommandArgumentParser.findDependencyFiles(Path.of(""))
        : requirementsFiles.stream().map(UnixFileOwnership::resolveDependencyFile).toList();
  }

  /// Returns true if the argument looks like `demo==1.0` and is not the path of an existing file.
  private static boolean isRelease(String argument) {
    return argument.matches("[^/\\\\]*==[^/\\\\]*")
        && ExceptionTranslator.tryParse(() -> Path.of(argument)).filter(Files::exists).isEmpty();
  }

  private static Path parsePath(String argument) {
    return ExceptionTranslator.parseArgument(() -> Path.of(argument), "invalid path: ");
  }

  @Override
  public Integer call() throws InterruptedException {
    reportWriter.prepare(console);
    if (!isRelease(leftArgument) && !isRelease(rightArgument)) {
      return toExitCode(compareFiles(parsePath(leftArgument), parsePath(rightArgument)));
    }
    try {
      return toExitCode(compareReleases());
    } catch (AsamanException e) {
      console.printProblem(e.problem());
      // Exit with at least 2, even after a failed download. For `asaman diff`, exit code 1 means
      // that the files differ.
      return Math.max(ExitCode.USAGE, ExitCode.forProblem(e.problem()));
    }
  }

  private static int toExitCode(ArchiveSimilarityLevel grade) {
    return grade == ArchiveSimilarityLevel.IDENTICAL ? ExitCode.OK : ExitCode.FAILED;
  }

  private ArchiveSimilarityLevel compareReleases() throws InterruptedException {
    ReleaseComparer.Side left = parseSide(leftArgument);
    ReleaseComparer.Side right = parseSide(rightArgument);
    BuildRequest request =
        commonOptions.createRequest(findDependencyFiles(), RemoteServerOptions.NONE);
    ReleaseComparer.Result result =
        runWithBuildService(
            commonOptions,
            (service, progress) ->
                new ReleaseComparer(service, request, progress).compare(left, right));
    printGrade(result.changes().grade(), result.leftName(), result.rightName());
    result.notes().forEach(note -> console.printWrapped("note: " + note));
    ChangedFilesPrinter printer = new ChangedFilesPrinter(console, commonOptions.verbose);
    printer.print(result.changes().files());
    if (printer.isCut()) {
      console.printResultHint(
          Hint.of("the diff is cut; to see every line, add `--verbose` or `--html diff.html`"));
    }
    reportWriter.writeReports(
        console,
        () -> JsonReportFormatter.formatReleaseDiffReport(AsamanVersion.nameAndVersion(), result));
    return result.changes().grade();
  }

  private static ReleaseComparer.Side parseSide(String argument) {
    if (isRelease(argument)) {
      return new ReleaseComparer.Side.Published(
          ExceptionTranslator.parseArgument(
              () -> Release.parse(argument),
              "'" + argument + "' is neither a file nor a package version: ",
              Hint.of("pass an existing path, or a version such as `six==1.17.0`")));
    }
    throwUsageIf(
        !argument.endsWith(".whl") && !ArchiveFileExtensions.isSdist(argument),
        "'" + argument + "' is not a wheel, an sdist or a package version",
        Hint.of("pass the path of a .whl or .tar.gz file, or a version such as `six==1.17.0`"));
    return new ReleaseComparer.Side.OnDisk(parsePath(argument));
  }

  private ArchiveSimilarityLevel compareFiles(Path leftArchive, Path rightArchive) {
    ArchiveComparisonResult comparison =
        new ArchiveComparer(Optional.of(ElfEquivalenceProver::compare))
            .compare(leftArchive, rightArchive);
    List<BuildInputDifference> inputDifferences = compareBuildInputs(leftArchive, rightArchive);
    printComparison(comparison, inputDifferences);
    String program = AsamanVersion.nameAndVersion();
    reportWriter.writeReports(
        console,
        () -> JsonReportFormatter.formatDiffReport(program, comparison, inputDifferences),
        () ->
            JsonReportFormatter.formatDiffReportWithLines(
                program,
                comparison,
                inputDifferences,
                ChangedFileFinder.find(leftArchive, rightArchive)));
    return comparison.grade();
  }

  /// Compares the build inputs in the build record (`.build.json`) next to each archive. Returns an
  /// empty list if a `.build.json` file is missing.
  private static List<BuildInputDifference> compareBuildInputs(
      Path leftArchive, Path rightArchive) {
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
    printGrade(comparison.grade(), comparison.left(), comparison.right());
    if (!inputDifferences.isEmpty()) {
      printHeading("inputs");
      for (BuildInputDifference input : inputDifferences) {
        console.printLine("  " + input.input() + " " + input.what());
        printLeftAndRightValues(input.left(), input.right());
      }
    }
    Map<String, List<ArchiveDifference>> differencesByMember =
        comparison.differences().stream()
            .limit(MAX_PRINTED_DIFFERENCES)
            .collect(
                Collectors.groupingBy(
                    ArchiveDifference::member, LinkedHashMap::new, Collectors.toList()));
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

  private void printGrade(ArchiveSimilarityLevel grade, String leftName, String rightName) {
    // Print `EQUIVALENT` as "same files". In the output of `asaman verify`, "equivalent" means
    // something else: that the machine code matches.
    Object label = grade == ArchiveSimilarityLevel.EQUIVALENT ? "same files" : grade;
    console.printLine(label + ": " + leftName + " and " + rightName);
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
