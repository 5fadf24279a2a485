package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.report.JsonReportFormatter;
import org.asaman.sync.Sync;
import org.asaman.sync.SyncReport;
import org.asaman.sync.SyncResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
            + " Like `uv run`, it saves no option, and keeps what you added or edited. Everything after COMMAND"
            + " belongs to it. Once the command has started, the exit code is its own.",
    exitCodeList = {"0:the command succeeded", "1:the sync failed, or the command exited with 1"},
    footer = {
      "asaman run pytest -x                 run a command on your own wheels",
      "asaman run script.py                 run a Python script",
      "asaman run --group lint ruff check   add a group for this run",
      "asaman run --locked --no-dev serve   install what was committed, and run"
    })
public final class RunCommand extends SyncCommand {
  /// The options that `asaman sync` would save in the settings, apart from groups and extras.
  private static final Pattern SAVED_OPTION_PATTERN =
      Pattern.compile(
          "--(only-binary|python|platform|(no-)?hermetic|toolchain|output|no-hash|repair|plat|strip|build-deps|source-date-epoch|exclude-newer)(=.*)?");

  private static final String FILE_OPTION = "--requirement";

  /// The document that the launcher reads from standard output after a successful sync.
  ///
  /// @param environment the absolute path of the virtual environment
  /// @param notice a line to print before each command, or `""`
  record Launch(String environment, String notice) {
    static Launch of(SyncReport report) {
      List<String> edited =
          report.environment().stream()
              .flatMap(environment -> environment.kept().editedFiles().stream())
              .map(DisplayTextSanitizer::escape)
              .toList();
      return new Launch(
          report.environmentPath().orElse(""),
          edited.isEmpty()
              ? ""
              : "note: keeping the edited "
                  + ProblemFormatter.abbreviateList(edited, 3)
                  + "; `asaman sync` restores your wheels");
    }
  }

  /// The options that the launcher applies and removes. They are here for the help.
  static final class LauncherOptions {
    @Option(
        names = {"-m", "--module"},
        description = "Run COMMAND as a Python module.")
    boolean module;

    @Option(
        names = {"-s", "--script"},
        description = "Run COMMAND as a Python script.")
    boolean script;

    @Option(
        names = "--env-file",
        paramLabel = "FILE",
        description = "Give the command the variables of this file. May be repeated.")
    List<String> envFiles = List.of();

    @Option(names = "--no-env-file", description = "Ignore `--env-file` and UV_ENV_FILE.")
    boolean noEnvFile;

    @Option(
        names = "--project",
        paramLabel = "DIR",
        description = "Use the project in this directory.")
    String project = "";

    @Option(
        names = "--directory",
        paramLabel = "DIR",
        description = "Change to this directory first.")
    String directory = "";

    @Option(
        names = "--frozen",
        description = "Has no effect, as asaman never changes your lock file.")
    boolean frozen;
  }

  @Mixin LauncherOptions launcherOptions = new LauncherOptions();

  @Option(names = "--no-sync", description = "Run the command in the environment as it is.")
  boolean noSync;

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
    setOptionDescription("--fix", "Refused, as only `asaman sync` changes your settings.");
    setOptionDescription("--no-binary", "Refused, as only `asaman sync` changes your settings.");
    setOptionDescription("--no-dev", "Do not install the `dev` dependency group.");
    setOptionDescription(
        "--locked",
        "Fail if a committed file would change, and make the environment exact, as `asaman sync --locked` does.");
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
    throwUsageIf(
        applySuggestedFixes || !noBinaryOption.values.isEmpty(),
        "`asaman run` changes no setting, so it refuses `--fix` and `--no-binary`",
        Hint.of("pass the option to `asaman sync` once, and then remove it here"));
    if (!noSync) {
      return super.call();
    }
    console.printJson(
        JsonReportFormatter.serialize(
            runWithBuildService(
                commonOptions,
                (service, _) -> {
                  SyncResult.Located located =
                      Sync.locate(createSyncRequest(projectLayout.get()), service);
                  Launch launch = new Launch(located.environment().toString(), "");
                  located
                      .inputs()
                      .ifPresent(inputs ->
                          SyncReplay.of(inputs, launch, /* isExact= */ false, console, _ -> {})
                              .save(service.store(), /* forSync= */ false, /* forRun= */ true));
                  return launch;
                })));
    return ExitCode.OK;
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
    console.printJson(JsonReportFormatter.serialize(Launch.of(report)));
  }

  @Override
  List<String> unsavableOptions() {
    return formatMatchedOptions().stream().filter(SAVED_OPTION_PATTERN.asMatchPredicate()).toList();
  }
}
