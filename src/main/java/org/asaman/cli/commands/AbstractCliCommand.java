package org.asaman.cli.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.cli.terminal.AsamanVersion;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.InterruptSignalHandler;
import org.asaman.cli.terminal.ProgressDisplay;
import org.asaman.cluster.RemoteBuildClient;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.toml.ParsedTomlCache;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.SettingsFiles;
import org.asaman.sync.check.WheelChecks;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/// The base class of all asaman commands. Subclasses declare their options as picocli fields and
/// return the exit code from `call()`.
public abstract class AbstractCliCommand implements Callable<Integer> {
  public Console console = new Console(Map.of(), System.out, System.err);

  /// Picocli's model of this command, which it sets when it creates the parser.
  @Spec protected CommandSpec spec = CommandSpec.create();

  private List<OptionSetting> settings = List.of();

  /// Attaches this command to the given console, and returns a picocli parser for the command.
  public final CommandLine createCommandLine(Console commandConsole) {
    console = commandConsole;
    CommandLine commandLine = new CommandLine(this);
    adaptSharedOptions();
    return commandLine;
  }

  /// Lets a command remove the inherited options that it does not support, or change their help.
  protected void adaptSharedOptions() {}

  protected void removeOptions(String... optionNames) {
    for (String name : optionNames) {
      spec.remove(spec.findOption(name));
    }
  }

  /// Like [#removeOptions], and also removes the options that only a build needs.
  void removeBuildOptions(String... otherOptionNames) {
    removeOptions(
        "--source-date-epoch", "--jobs", "--sandbox", "--root", "--timeout", "--toolchain-mirror");
    removeOptions(otherOptionNames);
  }

  void setOptionDescription(String optionName, String description) {
    OptionSpec option = spec.findOption(optionName);
    spec.remove(option);
    spec.addOption(option.toBuilder().description(description).build());
  }

  /// Adapts the build options to a command that verifies published wheels.
  void adaptOptionsForPublishedWheels() {
    // `--source-date-epoch` is removed, because verification detects each wheel's timestamp.
    removeOptions("--source-date-epoch", "--no-hash");
    setOptionDescription(
        "--exclude-newer",
        "First try build dependencies released before this date (default: the day each"
            + " wheel was uploaded).");
    setOptionDescription(
        "--python",
        "Verify the wheels for this Python: a version such as 3.15, or a path (default:"
            + " the project's, or python3). Rebuilds may try other versions too.");
  }

  protected ParseResult parseResult() {
    return spec.commandLine().getParseResult();
  }

  /// Converts the parsed options back into arguments such as `--jobs=4`.
  List<String> formatMatchedOptions() {
    List<String> arguments = new ArrayList<>();
    for (OptionSpec option : parseResult().matchedOptionsSet()) {
      String name = option.longestName();
      if (option.arity().max() == 0) {
        arguments.add(name);
      } else {
        option.originalStringValues().forEach(value -> arguments.add(name + "=" + value));
      }
    }
    return arguments;
  }

  RepeatableVerifyArguments repeatableArguments() {
    return new RepeatableVerifyArguments(formatMatchedOptions(), describeSettings());
  }

  /// Returns the settings as a user would type them, such as `--python=3.12`.
  List<String> describeSettings() {
    return settings.stream().map(OptionSetting::toString).toList();
  }

  protected static void createDirectory(Path directory, Hint hint) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw AsamanException.badFile(directory, "failed to create the directory", e, hint);
    }
  }

  /// Reads the project's settings for this command. The user's own options take precedence.
  List<OptionSetting> readSettings() {
    return List.of();
  }

  /// Returns the settings that apply to an input file such as `uv.lock`.
  static List<OptionSetting> readSettingsFor(Path input) {
    return SettingsFiles.beside(input).forInput(input).options();
  }

  /// Whether `--output` names the directory of built wheels, like the setting `output`.
  boolean takesOutputSetting() {
    return false;
  }

  /// Sets each option that the user did not pass to its value in the project's settings. Call this
  /// once, before the command runs.
  public final void applySettings() {
    settings = readSettings();
    try {
      SettingsBinder.bind(selectSettings(settings), spec);
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  /// Returns the settings that this command takes, and that no option of the user replaces.
  List<OptionSetting> selectSettings(List<OptionSetting> candidates) {
    return candidates.stream()
        .filter(setting -> hasOption(setting.key().option()) && !isTyped(setting.key()))
        .filter(setting ->
            switch (setting.key()) {
              case OUTPUT -> takesOutputSetting();
              // The date is for the project's builds, and not for verifying published wheels.
              case EXCLUDE_NEWER -> hasOption("--source-date-epoch");
              // An untrusted project must not supply the compilers that check its own wheels.
              case TOOLCHAIN_MIRROR -> hasOption("--toolchain");
              case HERMETIC -> !isTyped(SettingKey.NO_HERMETIC);
              case NO_HERMETIC -> !isTyped(SettingKey.HERMETIC);
              default -> true;
            })
        .toList();
  }

  private boolean hasOption(String name) {
    return spec.findOption(name) != null;
  }

  private boolean isTyped(SettingKey key) {
    // `asaman status` uses the options of a sync that has no command line.
    return parseResult() != null && parseResult().hasMatchedOption(key.option());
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
                WheelChecks.ALL,
                RemoteBuildClient::connect);
        InterruptSignalHandler _ = new InterruptSignalHandler(console);
        ProgressDisplay progress =
            ProgressDisplay.create(console, commonOptions.quiet, commonOptions.verbose)) {
      DiskCacheStore store = service.store();
      // The launcher skips its trial start of the JVM if the cache has this key.
      String startKey = System.getProperty("asaman.started", "");
      if (!startKey.isEmpty()) {
        store.putValue(Digest.ofUtf8(startKey), "");
      }
      return new ParsedTomlCache(service.program(), store::findValue, store::putValue)
          .run(() -> task.run(service, progress));
    }
  }
}
