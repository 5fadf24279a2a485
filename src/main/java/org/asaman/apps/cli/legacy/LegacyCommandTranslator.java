package org.asaman.apps.cli.legacy;

import static org.asaman.apps.cli.commands.AbstractCliCommand.formatMatchedOptions;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.apps.cli.commands.AbstractCliCommand;
import org.asaman.apps.cli.commands.StressCommand;
import org.asaman.apps.cli.commands.VerifyCommand;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Translates legacy commands and options into their current equivalents, so that existing scripts
/// keep working. The help does not list the legacy forms.
public final class LegacyCommandTranslator {
  public static final Map<String, Function<LegacyCommandForwarder, AbstractCliCommand>>
      LEGACY_COMMANDS =
          Map.of(
              "reproduce",
              LegacyReproduceWheelCommand::new,
              "survey",
              LegacyVerifyLatestReleasesCommand::new,
              "root",
              _ -> new LegacyCreateDebianRootfsCommand(),
              "debug",
              LegacyDebugCommand::new);

  /// Matches the options that have moved from `asaman verify` to `asaman stress`, such as `--vary`.
  private static final String STRESS_OPTIONS_REGEX =
      "-[sd].*|--(source|directory|vary|naked|fresh|build-deps|locked|bundle|skip-build-deps"
          + "|no-isolation|repair|plat|strip|sde|as-of|no-hash|remote(-[a-z]+)?)";

  private LegacyCommandTranslator() {}

  /// Translates a legacy command line into one or more current command lines. For example, `asaman
  /// canonicalise` becomes `asaman canonicalize`.
  public static List<List<String>> translate(List<String> arguments, Console console) {
    if (arguments.equals(List.of("completion", "fish"))) {
      return List.of(List.of("debug", "fish"));
    }
    return switch (arguments.isEmpty() ? "" : arguments.getFirst()) {
      case "canonicalise" ->
          List.of(Stream.concat(Stream.of("canonicalize"), arguments.stream().skip(1)).toList());
      case "build" -> List.of(removeReuseOption(arguments, console));
      case "verify" -> translateVerify(arguments, console);
      default -> List.of(arguments);
    };
  }

  /// Returns the arguments without the obsolete `--reuse DIR` option.
  private static List<String> removeReuseOption(List<String> arguments, Console console) {
    // Reusing wheels from a directory is unsafe. Anyone who can write there can forge the
    // `.build.json` files that say how the wheels were built.
    List<String> remainingArguments = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (argument.equals("--reuse")
          && i + 1 < arguments.size()
          && !arguments.get(i + 1).startsWith("-")) {
        i++;
      } else if (!argument.startsWith("--reuse=")) {
        remainingArguments.add(argument);
      }
    }
    if (remainingArguments.size() < arguments.size()
        && Collections.disjoint(arguments, Set.of("-q", "--quiet"))) {
      console.note(
          Message.of(
              "`--reuse` has no effect, as built wheels are reused from the cache",
              Hint.of("remove `--reuse` and its directory from the command")));
    }
    return remainingArguments;
  }

  private static List<List<String>> translateVerify(List<String> arguments, Console console) {
    List<String> stressOptions =
        arguments.stream()
            .map(argument -> argument.replaceFirst("=.*", ""))
            .filter(argument -> argument.matches(STRESS_OPTIONS_REGEX))
            .toList();
    if (stressOptions.isEmpty()) {
      return List.of(arguments);
    }
    CommandSpec verifySpec = new VerifyCommand().createCommandLine(console).getCommandSpec();
    if (verifySpec.optionsMap().keySet().containsAll(stressOptions)) {
      return List.of(arguments);
    }
    List<String> subcommandArguments = arguments.subList(1, arguments.size());
    ParseResult parseResult;
    try {
      parseResult =
          new StressCommand()
              .createCommandLine(console)
              .setCaseInsensitiveEnumValuesAllowed(true)
              .parseArgs(subcommandArguments.toArray(String[]::new));
    } catch (CommandLine.ParameterException _) {
      // Let `asaman stress` report the usage error or show its help.
      return List.of(Stream.concat(Stream.of("stress"), subcommandArguments.stream()).toList());
    }
    List<String> wheels =
        parseResult.matchedPositionalsSet().stream()
            .flatMap(positional -> positional.originalStringValues().stream())
            .toList();
    if (!wheels.stream()
        .allMatch(name -> name.endsWith(".whl") || Files.isDirectory(Path.of(name)))) {
      return List.of(arguments);
    }
    // A legacy `verify` of both sources and wheels becomes two commands: `stress`, then `verify`.
    List<List<String>> commandLines = new ArrayList<>();
    if (Stream.of("-r", "-s", "-d").anyMatch(parseResult::hasMatchedOption)) {
      if (!parseResult.hasMatchedOption("--quiet")) {
        console.note(
            Message.of(
                "`asaman verify " + stressOptions.getFirst() + "` now runs `asaman stress`",
                Hint.of("replace `verify` with `stress` in your command")));
      }
      commandLines.add(
          Stream.concat(Stream.of("stress"), formatMatchedOptions(parseResult, List.of()).stream())
              .toList());
    }
    if (!wheels.isEmpty()) {
      // If `stress` runs too, omit the report options from `verify`, which would overwrite the
      // reports.
      List<String> optionsUsedByStress =
          commandLines.isEmpty() ? List.of() : List.of("--json", "--html", "--requirement");
      List<String> omittedOptions =
          parseResult.matchedOptionsSet().stream()
              .map(OptionSpec::longestName)
              .filter(
                  name -> verifySpec.findOption(name) == null || optionsUsedByStress.contains(name))
              .toList();
      console.warning(
          Message.of("ignoring `" + String.join("`, `", omittedOptions) + "` for the given wheels")
              .withCause("wheels are rebuilt on this machine, from their locked or recorded inputs")
              .withHints(
                  Hint.of("to use such options, pass the requirements file to `asaman stress`")));
      commandLines.add(
          Stream.of(
                  List.of("verify", "--rebuild"),
                  formatMatchedOptions(parseResult, omittedOptions),
                  wheels)
              .flatMap(List::stream)
              .toList());
    }
    return commandLines.isEmpty() ? List.of(arguments) : commandLines;
  }
}
