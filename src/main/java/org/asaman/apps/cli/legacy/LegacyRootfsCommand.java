package org.asaman.apps.cli.legacy;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.asaman.apps.cli.commands.ProgramCommand;
import org.asaman.apps.cli.commands.SourceDateEpochConverter;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.InterruptSignalHandler;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.resource.ClasspathResources;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements the hidden legacy command `asaman root`, which creates a Debian root file system for
/// builds. The bundled script `legacy_root.py` does the work with mmdebstrap.
@Command(
    name = "root",
    hidden = true,
    customSynopsis = "asaman root debian SUITE [OPTIONS]",
    header = "An old command: use mmdebstrap, or give --root a container image.",
    exitCodeList = {"0:the root is made", "1:no root was made, or --debs gave another one"})
final class LegacyRootfsCommand extends ProgramCommand {
  private static final String DEBIAN_NAME_REGEX = "[a-z0-9][a-z0-9.+-]*";

  @Parameters(index = "0", paramLabel = "debian", description = "The distribution.")
  String distribution = "";

  @Parameters(index = "1", paramLabel = "SUITE", description = "Such as bookworm.")
  String suite = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "Write this file (default: root.tar).")
  Path outputFile = Path.of("root.tar");

  @Option(
      names = "--include",
      paramLabel = "PACKAGES",
      split = ",",
      description = "Add these packages.")
  List<String> extraPackages = List.of();

  @Option(names = "--minimal", description = "Leave out compilers, Python and libraries.")
  boolean minimal;

  @Option(
      names = "--debs",
      paramLabel = "DIR",
      description = "Install the package files that an earlier run kept.")
  String debDirectory = "";

  @Option(
      names = "--sde",
      paramLabel = "TIME",
      converter = SourceDateEpochConverter.class,
      description = "Set SOURCE_DATE_EPOCH.")
  Optional<Long> sourceDateEpoch = Optional.empty();

  @Option(
      names = {"-v", "--verbose"},
      description = "Show what mmdebstrap said.")
  boolean verbose;

  @Option(
      names = {"-q", "--quiet"},
      description = "Show errors only.")
  boolean quiet;

  @Override
  public Integer call() {
    throwUsageIf(
        !distribution.equals("debian"),
        "unknown distribution '" + distribution + "'",
        Hint.of("use debian"));
    throwUsageIf(
        !suite.matches(DEBIAN_NAME_REGEX),
        "'" + suite + "' is not a suite",
        Hint.of("name one such as bookworm"));
    extraPackages.forEach(name ->
        throwUsageIf(
            !name.matches(DEBIAN_NAME_REGEX),
            "'" + name + "' is not a package",
            Hint.of("correct --include")));
    throwUsageIf(
        !debDirectory.isEmpty() && (minimal || !extraPackages.isEmpty()),
        "--debs already names the packages",
        Hint.of("leave out --include and --minimal"));
    if (!quiet) {
      console.printMessage(Message.of("running mmdebstrap; this can take minutes"));
    }
    List<String> command =
        List.of(
            "python3",
            "-I",
            "-",
            suite,
            outputFile.toString(),
            String.join(" ", extraPackages),
            minimal ? "minimal" : "",
            debDirectory,
            sourceDateEpoch.map(String::valueOf).orElse(""));
    String script = ClasspathResources.text("apps/cli/legacy/legacy_root.py");
    try (InterruptSignalHandler _ = new InterruptSignalHandler(console)) {
      ChildProcess.ProcessResult processResult =
          new ChildProcess(
                  command,
                  console.environment(),
                  Path.of("").toAbsolutePath(),
                  script,
                  Duration.ofHours(6))
              .run();
      if (verbose || processResult.exitCode() != 0) {
        processResult.stderr().lines().forEach(console::status);
      }
      if (!quiet) {
        console.printLines(processResult.stdout());
      }
      return processResult.exitCode();
    } catch (IOException | TimeoutException e) {
      console.error(
          Message.of("no root was made (" + e.getMessage() + "); it needs python3 and mmdebstrap"));
      return ExitCode.FAILED;
    }
  }
}
