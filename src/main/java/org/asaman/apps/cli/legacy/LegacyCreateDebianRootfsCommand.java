package org.asaman.apps.cli.legacy;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.asaman.apps.cli.commands.AbstractCliCommand;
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
    header = "Legacy command: use mmdebstrap, or pass a container image to `--root`.",
    exitCodeList = {
      "0:the root file system was created",
      "1:creation failed, or `--debs` produced a different hash than before"
    })
final class LegacyCreateDebianRootfsCommand extends AbstractCliCommand {
  private static final String DEBIAN_NAME_REGEX = "[a-z0-9][a-z0-9.+-]*";

  @Parameters(
      index = "0",
      paramLabel = "debian",
      description = "The Linux distribution, which must be debian.")
  String distribution = "";

  @Parameters(
      index = "1",
      paramLabel = "SUITE",
      description = "The Debian release, such as bookworm.")
  String suite = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "The output file (default: root.tar).")
  Path outputFile = Path.of("root.tar");

  @Option(
      names = "--include",
      paramLabel = "PACKAGES",
      split = ",",
      description = "Also install these Debian packages.")
  List<String> extraPackages = List.of();

  @Option(names = "--minimal", description = "Exclude compilers, Python and libraries.")
  boolean minimal;

  @Option(
      names = "--debs",
      paramLabel = "DIR",
      description = "Install the .deb files saved by an earlier run.")
  String debDirectory = "";

  @Option(
      names = "--sde",
      paramLabel = "TIME",
      converter = SourceDateEpochConverter.class,
      description = "Set SOURCE_DATE_EPOCH.")
  Optional<Long> sourceDateEpoch = Optional.empty();

  @Option(
      names = {"-v", "--verbose"},
      description = "Show the output of mmdebstrap.")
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
        Hint.of("pass `debian`, the only supported distribution"));
    throwUsageIf(
        !suite.matches(DEBIAN_NAME_REGEX),
        "'" + suite + "' is not a valid Debian release name",
        Hint.of("pass a release such as bookworm"));
    extraPackages.forEach(name ->
        throwUsageIf(
            !name.matches(DEBIAN_NAME_REGEX),
            "'" + name + "' is not a valid Debian package name",
            Hint.of("pass comma-separated names, such as `--include libssl-dev,cmake`")));
    throwUsageIf(
        !debDirectory.isEmpty() && (minimal || !extraPackages.isEmpty()),
        "`--debs` cannot be combined with `--include` or `--minimal`",
        Hint.of("remove `--include` and `--minimal`, as `--debs` selects the packages"));
    if (!quiet) {
      console.note(Message.of("running mmdebstrap, which can take minutes"));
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
          Message.of("failed to create the root file system")
              .withCause(String.valueOf(e.getMessage()))
              .withHints(
                  e instanceof TimeoutException
                      ? Hint.of("check your connection to the Debian mirror, and try again")
                      : Hint.of("check that python3 and mmdebstrap are installed")));
      return ExitCode.FAILED;
    }
  }
}
