package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.apps.cli.terminal.BuildResultPrinter;
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.InstallInstructionsFormatter;
import org.asaman.apps.cli.terminal.ReleaseBuildSummaryFormatter;
import org.asaman.apps.cli.terminal.ReportFileWriter;
import org.asaman.apps.cli.terminal.ReproducibilityReportPrinter;
import org.asaman.engine.build.output.BuildResult;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.OutputFolderLayout;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.problem.Hint;
import org.asaman.proof.evidence.AttestationAuthor;
import org.asaman.proof.evidence.AttestationFolder;
import org.asaman.proof.stress.BuildConditionVariation;
import org.asaman.proof.stress.ReproducibilityCheckRunner;
import org.asaman.proof.stress.WheelReproducibilityResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `asaman build`, and `asaman` with options alone: builds wheels from source distributions.
@Command(
    name = "build",
    customSynopsis = "asaman build [TARGET...] [OPTIONS]",
    header = "Build reproducible wheels from source.",
    description =
        "The same source, build tools, Python and compilers give the same bytes, unless a build"
            + " writes the time or random values into its wheel. A hermetic lock pins all four."
            + " Builds run in a sandbox without a network. A record beside each wheel lists its"
            + " inputs.",
    exitCodeList = {"0:every wheel was built", "1:something was not built, or is not reproducible"},
    footer = {
      "asaman build                  what your lock or requirements file lists",
      "asaman build requirements.txt -o dist",
      "asaman build .                your own project",
      "asaman build . --release      the same for an upload, into dist/"
    })
public final class BuildCommand extends ProgramCommand {
  @Mixin BuildInputOptions what = new BuildInputOptions();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description =
          "Write wheels and their records here (default: ./wheels, or the project's dist with --release).")
  Optional<Path> output = Optional.empty();

  @Option(
      names = "--release",
      description =
          "Write your project's source distribution, and the wheel built from it, ready to upload.")
  public boolean release;

  @Option(
      names = "--check",
      description = "Then rebuild each wheel under different conditions, as asaman stress does.")
  boolean check;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Write the result as JSON (- for standard output).")
  Optional<Path> json = Optional.empty();

  @Option(
      names = "--keep-sources",
      order = CommandHelpFormatter.RARE,
      description = "Copy the source distributions beside the wheels.")
  boolean keepSources;

  @Option(
      names = "--raw",
      order = CommandHelpFormatter.RARE,
      description = "Keep each wheel exactly as the build backend wrote it.")
  boolean raw;

  @Mixin AttestationSigningOptions evidence = new AttestationSigningOptions();

  @Mixin WheelRepairOptions repair = new WheelRepairOptions();

  @Mixin CommonCommandOptions common = new CommonCommandOptions();

  @Mixin RemoteExecutionOptions remote = new RemoteExecutionOptions();

  @Override
  public List<String> defaults() {
    return what.defaults(release);
  }

  @Override
  public Integer call() throws InterruptedException {
    ReportFileWriter files = new ReportFileWriter();
    files.json = json;
    files.prepare(console);
    what.resolve(release);
    throwUsageIf(
        release && !what.isOneProject(),
        "--release takes one project folder",
        Hint.of("run asaman build . --release in your project"));
    throwUsageIf(
        release && (raw || what.noIsolation),
        "--release cannot be combined with --raw or --no-isolation",
        Hint.of("leave these out, so that others get the same bytes"));
    repair.checkUsage(raw);
    BuildRequest request = request();
    Optional<SigningKey> key = evidence.key(console);
    throwUsageIf(
        check && key.isPresent(),
        "--check and --sign cannot be combined",
        Hint.of("run asaman stress --sign"));
    if (check) {
      ReproducibilityCheckRunner twice =
          new ReproducibilityCheckRunner(
              BuildConditionVariation.DECIDING, /* naked= */ false, CachePolicy.USE);
      List<WheelReproducibilityResult> verdicts =
          engine(common, (service, progress) -> twice.run(service, request, true, progress));

      return new ReproducibilityReportPrinter(console, common.quiet, files, List.of()).of(verdicts);
    }
    BuildResult result = engine(common, (service, progress) -> service.run(request, progress));
    key.ifPresent(_ -> sign(result, AttestationSigningOptions.author(key)));
    int exitCode = new BuildResultPrinter(console, common.quiet, json).of(result);
    if (exitCode == ExitCode.OK && !common.quiet && !result.outcomes().isEmpty()) {
      console.line("");
      (release
              ? howToUpload(result)
              : new InstallInstructionsFormatter(result, request, console.environment()).lines())
          .forEach(console::line);
    }
    return exitCode;
  }

  /// Beside each wheel, unless there is a folder for it.
  private void sign(BuildResult result, AttestationAuthor author) {
    for (PackageBuildOutcome.Wheel wheel : PackageBuildOutcome.builtWheels(result.outcomes())) {
      BuildRecord record = record(wheel);
      if (evidence.folder.isPresent()) {
        new AttestationFolder(evidence.folder(), author).add(record, wheel.file());
      } else {
        AttestationFolder.beside(amongRecords(wheel), record, author);
      }
    }
    if (!common.quiet) {
      String place =
          evidence
              .folder
              .map(Path::toString)
              .orElse(
                  release
                      ? layout().recordsFolder(output()).toString()
                      : "the folder of the wheels");
      console.status("signed what was built, in " + place);
    }
  }

  BuildRequest request() {
    return common.request(
        what, output(), raw, layout(), repair.repair(), remote.choice(console.environment()));
  }

  private Path output() {
    return output.orElseGet(() -> release ? what.releaseFolder() : Path.of("./wheels"));
  }

  private OutputFolderLayout layout() {
    return release
        ? OutputFolderLayout.RELEASE
        : keepSources ? OutputFolderLayout.WITH_SOURCES : OutputFolderLayout.WHEELS;
  }

  private Path amongRecords(PackageBuildOutcome.Wheel wheel) {
    return layout().recordsFolder(output()).resolve(String.valueOf(wheel.file().getFileName()));
  }

  private BuildRecord record(PackageBuildOutcome.Wheel wheel) {
    return BuildRecord.read(Path.of(amongRecords(wheel) + BuildRecord.SUFFIX));
  }

  private List<String> howToUpload(BuildResult result) {
    return ReleaseBuildSummaryFormatter.of(
        output(),
        result.outcomes().stream()
            .map(PackageBuildOutcome.Wheel.class::cast)
            .map(this::record)
            .toList());
  }
}
