package org.asaman.apps.cli.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.asaman.apps.cli.terminal.AsamanVersion;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.InterruptSignalHandler;
import org.asaman.apps.cli.terminal.ProgressDisplay;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.sync.check.WheelChecks;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The base class of all asaman commands. Subclasses declare their options as picocli fields and
/// return the exit code from `call()`.
public abstract class AbstractCliCommand implements Callable<Integer> {
  public Console console = new Console(Map.of(), System.out, System.err);

  /// Attaches this command to the given console, and returns a picocli parser for the command.
  public CommandLine createCommandLine(Console commandConsole) {
    console = commandConsole;
    return new CommandLine(this);
  }

  /// Removes the named options from `commandLine`. Commands use this to drop inherited options that
  /// they do not support.
  static CommandLine removeOptions(CommandLine commandLine, String... optionNames) {
    CommandSpec command = commandLine.getCommandSpec();
    for (String name : optionNames) {
      command.remove(command.findOption(name));
    }
    return commandLine;
  }

  /// Like [#removeOptions], and also removes the options that only a build needs.
  static CommandLine removeBuildOptions(CommandLine commandLine, String... otherOptionNames) {
    removeOptions(
        commandLine, "--sde", "--jobs", "--sandbox", "--root", "--timeout", "--toolchain-mirror");
    return removeOptions(commandLine, otherOptionNames);
  }

  protected static void createDirectory(Path directory, Hint hint) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw AsamanException.badFile(directory, "failed to create the directory", e, hint);
    }
  }

  static void setOptionDescription(CommandSpec command, String optionName, String description) {
    OptionSpec option = command.findOption(optionName);
    command.remove(option);
    command.addOption(option.toBuilder().description(description).build());
  }

  /// Returns the command's input file, such as `uv.lock`, so that the project's settings can be
  /// found next to it. Returns empty if this command reads no settings.
  public Optional<Path> settingsLookupPath() {
    return Optional.empty();
  }

  /// Returns the project's settings as command-line arguments, such as `--python=3.12`. The user's
  /// own arguments take precedence.
  public List<String> readDefaultArguments() {
    return settingsLookupPath()
        .map(file -> UnixFileOwnership.readConfigBeside(file).forInput(file).options())
        .orElse(List.of());
  }

  /// Stops error hints from suggesting `asaman build` or `asaman lock` if the project uses `asaman
  /// sync` instead.
  void adaptHintsToProject(BuildRequest request) {
    if (request.packages().isSynced()) {
      console.suggestSyncCommandInHints();
    }
  }

  void noteUnlessQuiet(CommonCommandOptions commonOptions, Optional<Message> note) {
    note.filter(_ -> !commonOptions.quiet).ifPresent(console::note);
  }

  /// A callback that does a command's work, using the given build service and progress display.
  public interface BuildServiceTask<T> {
    T run(WheelBuildService service, ProgressDisplay progress) throws InterruptedException;
  }

  /// Runs `task` with a new build service and progress display, and closes both afterwards. Ctrl-C
  /// interrupts the task cleanly.
  public <T> T runWithBuildService(CommonCommandOptions commonOptions, BuildServiceTask<T> task)
      throws InterruptedException {
    commonOptions.checkUsage();
    Map<String, String> environment = console.environment();
    Path cacheDirectory = commonOptions.resolveCacheDirectory(environment);
    Path uvExecutable = Path.of(System.getProperty("asaman.uv", "uv"));
    try (WheelBuildService service =
            new WheelBuildService(
                cacheDirectory,
                AsamanVersion.nameAndVersion(),
                uvExecutable,
                environment,
                WheelChecks.ALL);
        InterruptSignalHandler _ = new InterruptSignalHandler(console);
        ProgressDisplay progress =
            ProgressDisplay.create(console, commonOptions.quiet, commonOptions.verbose)) {
      return task.run(service, progress);
    }
  }
}
