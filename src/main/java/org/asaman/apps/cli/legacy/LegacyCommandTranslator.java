package org.asaman.apps.cli.legacy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.apps.cli.commands.ProgramCommand;
import org.asaman.apps.cli.commands.StressCommand;
import org.asaman.apps.cli.commands.VerifyCommand;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.formats.problem.Message;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// The commands and options of earlier releases. No help lists them, and each forwards to what does
/// its job today. Only `Program` uses this class, and only this class leads to the other `Legacy`
/// ones.
public final class LegacyCommandTranslator {
  public static final Map<String, Function<LegacyCommandForwarder, ProgramCommand>> COMMANDS =
      Map.of(
          "reproduce",
          LegacyReproduceCommand::new,
          "survey",
          LegacySurveyCommand::new,
          "root",
          _ -> new LegacyRootfsCommand(),
          "debug",
          LegacyDebugCommand::new);

  /// The options that `verify` had while it did the job of `stress`.
  private static final String OF_STRESS =
      "-[sd].*|--(source|directory|vary|naked|fresh|build-deps|locked|bundle|skip-build-deps"
          + "|no-isolation|repair|plat|strip|sde|as-of|no-hash|remote(-[a-z]+)?)";

  private LegacyCommandTranslator() {}

  /// Today's command lines for these words: one, unless an old `verify` names sources and wheels.
  public static List<List<String>> translate(List<String> words, Console console) {
    if (words.equals(List.of("completion", "fish"))) {
      return List.of(List.of("debug", "fish"));
    }
    return switch (words.isEmpty() ? "" : words.getFirst()) {
      case "canonicalise" ->
          List.of(Stream.concat(Stream.of("canonicalize"), words.stream().skip(1)).toList());
      case "build" -> List.of(withoutReuse(words, console));
      case "verify" -> verify(words, console);
      default -> List.of(words);
    };
  }

  /// Anybody can write a build record, so a wheel is no longer taken on its word.
  private static List<String> withoutReuse(List<String> words, Console console) {
    List<String> kept = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (word.equals("--reuse") && i + 1 < words.size() && !words.get(i + 1).startsWith("-")) {
        i++;
      } else if (!word.startsWith("--reuse=")) {
        kept.add(word);
      }
    }
    if (kept.size() < words.size() && Collections.disjoint(words, Set.of("-q", "--quiet"))) {
      console.note(Message.of("--reuse reads no folder now; finished wheels come from the cache"));
    }
    return kept;
  }

  private static List<List<String>> verify(List<String> words, Console console) {
    List<String> old =
        words.stream()
            .map(word -> word.replaceFirst("=.*", ""))
            .filter(word -> word.matches(OF_STRESS))
            .toList();
    if (old.isEmpty()) {
      return List.of(words);
    }
    CommandSpec today = new VerifyCommand().in(console).getCommandSpec();
    if (today.optionsMap().keySet().containsAll(old)) {
      return List.of(words);
    }
    List<String> rest = words.subList(1, words.size());
    ParseResult parsed;
    try {
      parsed =
          new StressCommand()
              .in(console)
              .setCaseInsensitiveEnumValuesAllowed(true)
              .parseArgs(rest.toArray(String[]::new));
    } catch (CommandLine.ParameterException _) {
      // Let that command say what is wrong, or show its help.
      return List.of(Stream.concat(Stream.of("stress"), rest.stream()).toList());
    }
    List<String> wheels =
        parsed.matchedPositionalsSet().stream()
            .flatMap(each -> each.originalStringValues().stream())
            .toList();
    if (!wheels.stream()
        .allMatch(name -> name.endsWith(".whl") || Files.isDirectory(Path.of(name)))) {
      return List.of(words);
    }
    List<List<String>> lines = new ArrayList<>();
    if (Stream.of("-r", "-s", "-d").anyMatch(parsed::hasMatchedOption)) {
      if (!parsed.hasMatchedOption("--quiet")) {
        console.note(Message.of("asaman verify " + old.getFirst() + " runs asaman stress"));
      }
      lines.add(Stream.concat(Stream.of("stress"), options(parsed, List.of()).stream()).toList());
    }
    if (!wheels.isEmpty()) {
      // One report must not replace the other.
      List<String> taken =
          lines.isEmpty() ? List.of() : List.of("--json", "--html", "--requirement");
      List<String> left =
          parsed.matchedOptionsSet().stream()
              .map(OptionSpec::longestName)
              .filter(name -> today.findOption(name) == null || taken.contains(name))
              .toList();
      console.warning(
          Message.of(
              "wheels are rebuilt here from your lock or their build records, without "
                  + String.join(", ", left)));
      lines.add(
          Stream.of(List.of("verify", "--rebuild"), options(parsed, left), wheels)
              .flatMap(List::stream)
              .toList());
    }
    return lines.isEmpty() ? List.of(words) : lines;
  }

  /// The options that were given, as words for another command.
  static List<String> options(ParseResult parsed, List<String> except) {
    return parsed.matchedOptionsSet().stream()
        .filter(option -> !except.contains(option.longestName()))
        .flatMap(option ->
            option.arity().max() == 0
                ? Stream.of(option.longestName())
                : option.originalStringValues().stream()
                    .map(value -> option.longestName() + "=" + value))
        .toList();
  }
}
