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
  public CommandLine in(Console caller) {
    console = caller;
    return new CommandLine(this);
  }

  /// Removes options that a command inherits, but has no use for.
  static CommandLine without(CommandLine commandLine, String... options) {
    CommandSpec command = commandLine.getCommandSpec();
    for (String name : options) {
      command.remove(command.findOption(name));
    }
    return commandLine;
  }

  /// A file beside which the settings of the project are that this is about, if it is about one.
  public Optional<Path> project() {
    return Optional.empty();
  }

  /// The options that those settings give.
  public List<String> defaults() {
    return project()
        .map(file -> UnixFileOwnership.readConfigBeside(file).forInput(file).options())
        .orElse(List.of());
  }

  /// What a command has the engine do.
  public interface Work<T> {
    T with(WheelBuildService service, ProgressDisplay progress) throws InterruptedException;
  }

  /// Has the engine do something: progress is shown, and Ctrl-C ends it tidily.
  public <T> T engine(CommonCommandOptions common, Work<T> work) throws InterruptedException {
    common.checkUsage();
    Map<String, String> environment = console.environment();
    Path store = common.store(environment);
    Path uv = Path.of(System.getProperty("asaman.uv", "uv"));
    try (WheelBuildService service =
            new WheelBuildService(store, AsamanVersion.text(), uv, environment);
        InterruptSignalHandler _ = new InterruptSignalHandler(console);
        ProgressDisplay progress = ProgressDisplay.of(console, common.quiet, common.verbose)) {
      return work.with(service, progress);
    }
  }
}
