package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.evidence.TrustedAttestationFetcher;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.requirements.Release;
import org.asaman.generate.VerifiedFileWriter;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.SettingsFiles;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `asaman-generate`, which writes a requirements file with the hashes of the locally
/// built wheels.
@Command(
    name = "asaman-generate",
    customSynopsis = {
      "asaman-generate [OPTIONS] [REQUIREMENT]",
      "asaman-generate --check [OPTIONS] [REQUIREMENT...]"
    },
    header = "Write a requirements file with the hashes of the wheels that you built.",
    description = "With this file, pip installs exactly these wheels and nothing else.",
    footer = {
      "asaman-generate requirements.txt",
      "pip install --no-index -f wheels --require-hashes -r verified-requirements.txt"
    },
    exitCodeList = {
      "0:the file was written, or passed `--check`",
      "1:a wheel is missing or was rejected, or the file is out of date"
    })
public final class GenerateCommand extends AbstractCliCommand {
  private static final String PROGRAM_NAME = "asaman-generate";
  private static final String CHECK_OPTION = "--check";

  private final ProgressListener listener =
      ProgressListener.withoutRepeats(event -> ProgressDisplay.print(event, console));

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "The output file (default: verified-NAME next to the requirements file).")
  private Optional<Path> outputFile = Optional.empty();

  @Option(
      names = {"-w", "--wheels"},
      paramLabel = "DIR",
      description = "The directory of the wheels (default: the `output` setting, or ./wheels).")
  private Optional<Path> wheelDirectory = Optional.empty();

  @Option(
      names = {"-s", "--skip"},
      paramLabel = "NAME",
      description = "Exclude this package. May be repeated.")
  private List<String> skippedPackages = List.of();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "The output format: requirements (the default), or pylock for a pylock.toml.")
  private OutputFormat format = OutputFormat.REQUIREMENTS;

  @Option(
      names = "--python",
      paramLabel = "PYTHON",
      description =
          "Evaluate markers for this Python: a version such as 3.15, or a path (default:"
              + " the Python locked from conda-forge, or python3).")
  private Optional<String> python = Optional.empty();

  @Option(
      names = CHECK_OPTION,
      description =
          "Write nothing, and fail if the existing file is out of date. Without wheels,"
              + " hashes are not checked.")
  private boolean checkOnly;

  @Option(
      names = "--quorum",
      paramLabel = "N",
      description =
          "Fail unless N of the builders listed in `[tool.asaman.trust]` signed the same"
              + " wheels.")
  private Optional<Integer> quorum = Optional.empty();

  @Parameters(
      paramLabel = "REQUIREMENT",
      description =
          "The lock or requirements file that was built (default: found in the current"
              + " directory). With `--check`, you can pass several.")
  private List<Path> requirementsFiles = List.of();

  @Option(names = "--no-dev", description = "Exclude the `dev` dependency group.")
  private boolean noDev;

  @Mixin
  private DependencyGroupsAndExtrasOptions selectionOptions =
      new DependencyGroupsAndExtrasOptions();

  @Override
  public Integer call() throws InterruptedException {
    if (requirementsFiles.isEmpty()) {
      requirementsFiles = List.of(new SingleRequirementsFileOption().resolveFile());
      ProjectFinder.describeChoice(requirementsFiles.getFirst()).ifPresent(console::note);
    }
    if (checkOnly) {
      checkGeneratedFiles();
      return ExitCode.OK;
    }
    throwUsageIf(
        requirementsFiles.size() > 1,
        "`asaman-generate` accepts only one requirements file, except with `--check`",
        Hint.of("run the command once for each file"));
    Path input = requirementsFiles.getFirst();
    printSummary(createWriter().write(input, saved -> resolveSelection(input, saved)), "");
    return ExitCode.OK;
  }

  /// Checks that the output files of an earlier `asaman-generate` run are still up to date. Throws
  /// one exception that lists all problems.
  private void checkGeneratedFiles() throws InterruptedException {
    List<Path> inputs = requirementsFiles.stream().map(OutputFormat::inputOf).distinct().toList();
    throwUsageIf(
        inputs.size() > 1 && outputFile.isPresent(),
        "`--output` cannot be used when checking several files",
        Hint.of("remove `--output`, or check one file at a time"));
    Path defaultWheelDirectory =
        SettingsFiles.beside(inputs.getFirst()).forInput(inputs.getFirst()).output();
    // Only the requirements format can be checked without wheels: a pylock.toml refers to wheels by
    // path.
    boolean skipHashCheck =
        wheelDirectory.isEmpty()
            && format == OutputFormat.REQUIREMENTS
            && Files.notExists(defaultWheelDirectory);
    Hint missingWheelsHint =
        Hint.of("build the wheels with `asaman build`, or pass their directory with `--wheels`");
    throwUsageIf(
        skipHashCheck && quorum.isPresent(),
        "`--quorum` requires the wheels, but there are none in " + defaultWheelDirectory,
        missingWheelsHint);
    if (skipHashCheck) {
      listener.warn(
          "hashes are not checked: there are no wheels in " + defaultWheelDirectory,
          missingWheelsHint);
    }
    List<Problem> problems = new ArrayList<>();
    for (Path input : inputs) {
      try {
        String command = formatRegenerateCommand(input);
        printSummary(
            createWriter()
                .check(input, saved -> resolveSelection(input, saved), skipHashCheck, command),
            skipHashCheck ? "up to date, hashes not checked: " : "up to date: ");
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
  }

  private GroupAndExtraSelection resolveSelection(
      Path input, GroupAndExtraSelection savedSelection) {
    GroupAndExtraSelection requestedSelection =
        selectionOptions.overrideSavedSelection(savedSelection, requirementsFiles);
    return noDev
        ? PackageInstallFilter.WITHOUT_DEV.effectiveSelection(
            new ParsedProjectFileCache(console.environment(), requestedSelection).parse(input),
            requestedSelection)
        : requestedSelection;
  }

  private VerifiedFileWriter createWriter() {
    return new VerifiedFileWriter(
        format,
        outputFile,
        wheelDirectory,
        CommonCommandOptions.parseProjectNames(skippedPackages),
        python,
        quorum,
        TrustedAttestationFetcher::new,
        /* notesSkippedGroups= */ !noDev && !selectionOptions.clearsGroups(),
        console.environment(),
        listener);
  }

  private void printSummary(VerifiedFileWriter.Generated generatedFile, String statusPrefix) {
    VerifiedFile file = generatedFile.content();
    String published =
        file.published().stream().map(Release::displayName).collect(Collectors.joining(", "));
    console.printLine(
        generatedFile.path()
            + (": " + statusPrefix + ProblemFormatter.pluralize(file.lines().size(), "requirement"))
            + (", " + ProblemFormatter.pluralize(file.hashes(), "wheel"))
            + (published.isEmpty() ? "" : "; not built from source: " + published));
  }

  /// Returns the shell command that regenerates an outdated file: the current command without
  /// `--check`.
  private String formatRegenerateCommand(Path requirementsFile) {
    Stream<String> options =
        parseResult().matchedOptions().stream()
            .filter(option -> !option.longestName().equals(CHECK_OPTION))
            .flatMap(option ->
                option.arity().max() == 0
                    ? Stream.of(option.longestName())
                    : option.originalStringValues().stream()
                        .flatMap(value -> Stream.of(option.shortestName(), value)));
    return Stream.of(Stream.of(PROGRAM_NAME), options, Stream.of(requirementsFile.toString()))
        .flatMap(arguments -> arguments)
        .map(ShellQuoter::quote)
        .collect(Collectors.joining(" "));
  }
}
