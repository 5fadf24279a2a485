package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.OutputFolderLayout;
import org.asaman.build.steps.output.BuildResult;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.cli.terminal.BuildResultPrinter;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.InstallInstructionsFormatter;
import org.asaman.cli.terminal.ReleaseBuildSummaryFormatter;
import org.asaman.cli.terminal.ReportFileWriter;
import org.asaman.cli.terminal.ReproducibilityReportPrinter;
import org.asaman.evidence.AttestationAuthor;
import org.asaman.evidence.AttestationDirectory;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.rebuild.reproducibility.BuildConditionVariation;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;
import org.asaman.stress.ReproducibilityCheckRunner;
import org.asaman.sync.read.SyncOutputFolder;
import org.asaman.sync.write.OwnPackageCheck;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `asaman build`, which builds reproducible wheels from source. This command also runs
/// when the user passes build options without a subcommand.
@Command(
    name = "build",
    customSynopsis = "asaman build [TARGET...] [OPTIONS]",
    header = "Build reproducible wheels from source.",
    description =
        "The same source, build dependencies, Python and compilers produce the same"
            + " bytes, unless a build embeds the time or random values. To lock all four, run"
            + " `asaman lock --hermetic`. Builds run in a sandbox without network access. A"
            + " build record next to each wheel lists its inputs.",
    exitCodeList = {"0:every wheel was built", "1:a build failed or is not reproducible"},
    footer = {
      "asaman build                  build the packages in your lock file",
      "asaman build requirements.txt -o dist",
      "asaman build .                build your own project",
      "asaman build . --release      build your project into dist/, ready to upload"
    })
public final class BuildCommand extends AbstractCliCommand {
  @Mixin BuildInputOptions inputOptions = new BuildInputOptions();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description =
          "The directory for wheels and build records (default: ./wheels, or the project's"
              + " dist/ with `--release`).")
  Optional<Path> outputDirectory = Optional.empty();

  @Option(
      names = "--release",
      description =
          "Build your project's source distribution, and a wheel from it, ready to upload."
              + " A release with machine code is built as with `--hermetic`.")
  public boolean release;

  @Option(
      names = "--check",
      description = "Also rebuild each wheel under different conditions, as `asaman stress` does.")
  boolean checkReproducibility;

  @Mixin ReportFileWriter reportWriter = new ReportFileWriter();

  @Option(
      names = "--keep-sources",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Copy the source distributions next to the wheels.")
  boolean keepSources;

  @Option(
      names = "--raw",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Keep each wheel exactly as the build backend wrote it.")
  boolean keepRawWheels;

  @Mixin AttestationSigningOptions signingOptions = new AttestationSigningOptions();

  @Mixin WheelRepairOptions repairOptions = new WheelRepairOptions();

  @Mixin KeepFailedOption keepFailedOption = new KeepFailedOption();

  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();

  @Mixin RemoteExecutionOptions remoteOptions = new RemoteExecutionOptions();

  @Override
  protected void adaptSharedOptions() {
    removeOptions("--html");
  }

  @Override
  List<OptionSetting> readSettings() {
    return inputOptions.readSettings(release);
  }

  @Override
  boolean takesOutputSetting() {
    return !release;
  }

  @Override
  public Integer call() throws InterruptedException {
    reportWriter.prepare(console);
    inputOptions.resolveTargets(release);
    noteUnlessQuiet(commonOptions, inputOptions.describeDefaultFile());
    throwUsageIf(
        release && !inputOptions.isSingleProject(),
        "`--release` requires exactly one project directory",
        Hint.command("in your project's directory, run", "asaman", "build", ".", "--release"));
    throwUsageIf(
        release && (keepRawWheels || inputOptions.noIsolation),
        "`--release` cannot be combined with `--raw` or `--no-isolation`",
        Hint.of("remove `--raw` and `--no-isolation`, so that others can reproduce the release"));
    repairOptions.checkUsage(keepRawWheels);
    BuildRequest request = keepFailedOption.applyTo(createRequest());
    repairOptions.requireRepairForPlat(request, BuildLockOptions.DEFAULT);
    adaptHintsToProject(request);
    if (!commonOptions.quiet) {
      warnOfPackedWheels(request);
      warnOfStrayWheels(request);
    }
    Optional<SigningKey> key = signingOptions.readKey(console);
    throwUsageIf(
        checkReproducibility && key.isPresent(),
        "`--check` and `--sign` cannot be combined",
        Hint.of("to check and sign in one run, use `asaman stress` with `--sign`"));
    if (checkReproducibility) {
      ReproducibilityCheckRunner checkRunner =
          new ReproducibilityCheckRunner(
              BuildConditionVariation.REQUIRED_FOR_REPRODUCIBILITY,
              /* checksWithoutAsaman= */ false,
              CachePolicy.USE);
      List<WheelReproducibilityResult> results =
          runWithBuildService(
              commonOptions,
              keepFailedOption.wrap(
                  (service, progress) -> checkRunner.run(service, request, true, progress),
                  StressCommand::listProblems));

      return new ReproducibilityReportPrinter(console, commonOptions.quiet, reportWriter, List.of())
          .printResults(results);
    }
    BuildResult result =
        runWithBuildService(
            commonOptions,
            keepFailedOption.wrap(
                (service, progress) -> service.run(request, progress),
                BuildResultPrinter::listProblems));
    key.ifPresent(_ -> signBuiltWheels(result, AttestationSigningOptions.createAuthor(key)));
    int exitCode =
        new BuildResultPrinter(console, commonOptions.quiet, reportWriter).printResult(result);
    if (exitCode == ExitCode.OK && !commonOptions.quiet && !result.outcomes().isEmpty()) {
      console.printLine("");
      (release
              ? formatUploadInstructions(result)
              : new InstallInstructionsFormatter(result, request, console.environment())
                  .formatLines())
          .forEach(console::printLine);
    }
    return exitCode;
  }

  /// Warns if a project's backend would pack the wheels that `asaman sync` keeps in that project.
  private void warnOfPackedWheels(BuildRequest request) {
    request.projects().stream()
        .flatMap(project -> SyncOutputFolder.outputs(project).stream())
        .flatMap(folder -> OwnPackageCheck.of(folder, console.environment()).stream())
        .flatMap(check -> check.warnings().stream())
        .forEach(console::warning);
  }

  /// Warns if the build would put other wheels into the directory that `asaman sync` manages.
  private void warnOfStrayWheels(BuildRequest request) {
    Path output = resolveOutputDirectory().normalize();
    boolean addsStrayWheels =
        ExceptionTranslator.tryGet(() -> SyncOutputFolder.find(output)).orElse(List.of()).stream()
            .anyMatch(folder -> folder.rejectsWheelsOf(request));
    if (addsStrayWheels) {
      console.warning(
          Message.of("building into " + output + ", which is only for the wheels of `asaman sync`")
              .withDetail("`asaman verify " + output + "` fails if it finds another wheel there")
              .withHints(
                  Hint.of(
                      "pass another directory to `-o`, and remove any wheel that this run adds")));
    }
  }

  /// Writes a signed attestation for each built wheel.
  private void signBuiltWheels(BuildResult result, AttestationAuthor author) {
    for (PackageBuildOutcome.Wheel wheel : PackageBuildOutcome.builtWheels(result.outcomes())) {
      BuildRecord record = readBuildRecord(wheel);
      if (signingOptions.directory.isPresent()) {
        new AttestationDirectory(signingOptions.resolveDirectory(), author)
            .addBuildProvenance(record, wheel.file());
      } else {
        AttestationDirectory.writeProvenanceNextToWheel(
            resolveInRecordsDirectory(wheel), record, author);
      }
    }
    if (!commonOptions.quiet) {
      String defaultLocation =
          release ? recordsDirectory().toString() : "the directory of the wheels";
      String location = signingOptions.directory.map(Path::toString).orElse(defaultLocation);
      console.status("wrote the signed results to " + location);
    }
  }

  BuildRequest createRequest() {
    return commonOptions.createRequest(
        inputOptions,
        resolveOutputDirectory(),
        keepRawWheels,
        selectOutputLayout(),
        repairOptions.toSettings(),
        remoteOptions.toServerOptions(console.environment()));
  }

  private Path resolveOutputDirectory() {
    return outputDirectory.orElseGet(
        () -> release ? inputOptions.defaultReleaseDirectory() : Path.of("./wheels"));
  }

  private OutputFolderLayout selectOutputLayout() {
    return release
        ? OutputFolderLayout.RELEASE
        : keepSources ? OutputFolderLayout.WITH_SOURCES : OutputFolderLayout.WHEELS;
  }

  private Path recordsDirectory() {
    return selectOutputLayout().recordsFolder(resolveOutputDirectory());
  }

  private Path resolveInRecordsDirectory(PackageBuildOutcome.Wheel wheel) {
    return recordsDirectory().resolve(String.valueOf(wheel.file().getFileName()));
  }

  private BuildRecord readBuildRecord(PackageBuildOutcome.Wheel wheel) {
    return BuildRecord.read(Path.of(resolveInRecordsDirectory(wheel) + BuildRecord.SUFFIX));
  }

  private List<String> formatUploadInstructions(BuildResult result) {
    return ReleaseBuildSummaryFormatter.formatLines(
        resolveOutputDirectory(),
        result.outcomes().stream()
            .map(PackageBuildOutcome.Wheel.class::cast)
            .map(this::readBuildRecord)
            .toList());
  }
}
