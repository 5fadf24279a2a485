package org.asaman.apps.cli.commands;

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
import org.asaman.engine.service.WheelBuildService;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// A command of the program: its options are fields that picocli fills in.
public abstract class ProgramCommand implements Callable<Integer> {
  public Console console = new Console(Map.of(), System.out, System.err);

  /// The command, as it is run from a console.
  public CommandLine createCommandLine(Console commandConsole) {
    console = commandConsole;
    return new CommandLine(this);
  }

  /// Removes options that a command inherits, but has no use for.
  static CommandLine removeOptions(CommandLine commandLine, String... optionNames) {
    CommandSpec command = commandLine.getCommandSpec();
    for (String name : optionNames) {
      command.remove(command.findOption(name));
    }
    return commandLine;
  }

  /// A file beside which the settings of the project are that this is about, if it is about one.
  public Optional<Path> settingsLookupPath() {
    return Optional.empty();
  }

  /// The options that those settings give.
  public List<String> readDefaultArguments() {
    return settingsLookupPath()
        .map(file -> UnixFileOwnership.readConfigBeside(file).forInput(file).options())
        .orElse(List.of());
  }

  /// What a command has the engine do.
  public interface BuildServiceTask<T> {
    T run(WheelBuildService service, ProgressDisplay progress) throws InterruptedException;
  }

  /// Has the engine do something: progress is shown, and Ctrl-C ends it tidily.
  public <T> T runWithBuildService(CommonCommandOptions commonOptions, BuildServiceTask<T> task)
      throws InterruptedException {
    commonOptions.checkUsage();
    Map<String, String> environment = console.environment();
    Path cacheDirectory = commonOptions.resolveCacheDirectory(environment);
    Path uvExecutable = Path.of(System.getProperty("asaman.uv", "uv"));
    try (WheelBuildService service =
            new WheelBuildService(
                cacheDirectory, AsamanVersion.nameAndVersion(), uvExecutable, environment);
        InterruptSignalHandler _ = new InterruptSignalHandler(console);
        ProgressDisplay progress =
            ProgressDisplay.create(console, commonOptions.quiet, commonOptions.verbose)) {
      return task.run(service, progress);
    }
  }
}
