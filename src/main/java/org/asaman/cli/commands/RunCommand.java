package org.asaman.cli.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.report.JsonReportFormatter;
import org.asaman.sync.SyncReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements the first half of `asaman run`: it parses the command line, and syncs. The Python
/// launcher then replaces itself with the user's command (see `src/python/asaman/run.py`).
@Command(
    name = "run",
    customSynopsis = "asaman run [OPTIONS] [--] COMMAND [ARGS...]",
    header = "Sync if needed, and run a command in the environment.",
    description =
        "Prints nothing if the environment is up to date, and runs nothing if the sync fails."
            + " Options before COMMAND are those of `asaman sync` that install, and everything after it"
            + " belongs to the command. Once the command has started, the exit code is its own.",
    exitCodeList = {"0:the command succeeded", "1:the sync failed, or the command exited with 1"},
    footer = {
      "asaman run pytest -x                 run a command on your own wheels",
      "asaman run script.py                 run a Python script",
      "asaman run --locked --no-dev serve   install what was committed, and run"
    })
public final class RunCommand extends SyncCommand {
  private static final String FILE_OPTION = "--requirement";

  /// The document that the launcher reads from standard output after a successful sync.
  ///
  /// @param environment the absolute path of the virtual environment
  /// @param commandLength how many of the last arguments are the command. The launcher has their
  ///   exact bytes, which Java may be unable to decode
  record Launch(String environment, int commandLength) {}

  @Parameters(
      paramLabel = "COMMAND",
      arity = "1..*",
      description = "A program or a Python script, and its arguments.")
  List<String> command = List.of();

  @Option(
      names = {"-r", FILE_OPTION},
      paramLabel = "FILE",
      description = "The lock or requirements file (default: found in the current directory).")
  void setInputFile(Path file) {
    inputFileOption.files = List.of(file);
  }

  @Override
  protected void adaptSharedOptions() {
    spec.remove(
        Objects.requireNonNull(spec.mixins().get("inputFileOption"))
            .positionalParameters()
            .getFirst());
    // The first two install nothing. The others read standard input or take an optional value, both
    // of which belong to the command.
    removeOptions("--dry-run", "--no-install", "--accept", "--reason", "--upgrade", "--check-all");
    spec.parser().stopAtPositional(true);
  }

  @Override
  List<OptionSetting> readSettings() {
    try {
      return super.readSettings();
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.Usage(Message message) && inputFileOption.isEmpty()) {
        throw AsamanException.usage(
            message.withHints(Hint.of("`asaman run` takes that file as `-r FILE`")), e);
      }
      throw e;
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    console.reserveStdout();
    return super.call();
  }

  @Override
  List<String> commandToRun() {
    return command;
  }

  @Override
  Stream<String> syncArguments() {
    return Stream.concat(
        Stream.of("sync"),
        formatMatchedOptions().stream()
            .map(option -> option.replaceFirst("^" + FILE_OPTION + "=", "")));
  }

  @Override
  void onSynced(SyncReport report) {
    Launch launch = new Launch(report.environmentPath().orElseThrow(), command.size());
    console.printJson(JsonReportFormatter.serialize(launch));
  }
}
