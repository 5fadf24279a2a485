package org.asaman.apps.cli.terminal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The text of `--help`: what a command does, its options by purpose, and examples.
///
/// @param all also shows what few need
public record CommandHelpFormatter(CommandSpec command, boolean all) {
  /// What options are for, as their `order`; those of the command itself have none.
  public static final int BUILD = 1;

  public static final int INDEX = 2;
  public static final int GENERAL = 3;

  /// Only `--help-all` shows these.
  public static final int RARE = 4;

  public static final int SERVER = 5;

  private static final List<String> PURPOSES =
      List.of(
          "Options",
          "Build options",
          "Index options",
          "General options",
          "Rarely needed options",
          "Options for build servers");

  /// The options in the short help of a command that has too many for one screen.
  private static final Map<String, Set<String>> USUAL =
      Map.of(
          "sync",
          Set.of(
              "--locked",
              "--no-install",
              "--no-dev",
              "--upgrade",
              "--group",
              "--extra",
              "--all-groups",
              "--all-extras",
              "--only-binary",
              "--python",
              "--jobs",
              "--quiet"),
          "build",
          Set.of(
              "--output",
              "--release",
              "--hermetic",
              "--locked",
              "--python",
              "--group",
              "--extra",
              "--only-binary",
              "--repair",
              "--check",
              "--jobs",
              "--verbose"),
          "verify",
          Set.of(
              "--quick",
              "--repository",
              "--machine-code",
              "--require",
              "--all-groups",
              "--all-extras",
              "--accept",
              "--since",
              "--format",
              "--html",
              "--verbose"));

  static final int WIDTH = 80;
  private static final int NAMES = 24;

  @Override
  public String toString() {
    UsageMessageSpec usage = command.usageMessage();
    StringBuilder text = new StringBuilder();
    Stream.of(usage.header(), usage.description())
        .filter(lines -> lines.length > 0)
        .forEach(lines -> text.append(wrapped(String.join(" ", lines), 0)).append("\n\n"));
    text.append("Usage: ").append(String.join("\n       ", usage.customSynopsis())).append("\n");
    Map<String, String> arguments = new LinkedHashMap<>();
    command.positionalParameters().stream()
        .filter(argument -> !argument.hidden())
        .forEach(argument ->
            arguments.put(argument.paramLabel(), String.join(" ", argument.description())));
    append(text, "Arguments", arguments);
    Map<String, String> commands = new LinkedHashMap<>();
    command
        .subcommands()
        .forEach((name, subcommand) ->
            commands.put(name, subcommand.getCommandSpec().usageMessage().header()[0]));
    append(text, "Commands", commands);
    Set<String> usual = USUAL.getOrDefault(command.name(), Set.of());
    if (all || usual.isEmpty()) {
      IntStream.range(0, all ? PURPOSES.size() : RARE)
          .forEach(purpose ->
              append(
                  text,
                  PURPOSES.get(purpose),
                  options(option -> Math.max(0, option.order()) == purpose)));
    } else {
      append(text, PURPOSES.getFirst(), options(option -> usual.contains(option.longestName())));
    }
    if (all) {
      append(text, "Exit codes", usage.exitCodeList());
    }
    if (usage.footer().length > 0) {
      text.append("\nExamples:\n");
      Stream.of(usage.footer()).forEach(line -> text.append("  ").append(line).append('\n'));
    }
    if (!all && command.options().stream().anyMatch(option -> option.order() >= RARE)) {
      text.append("\nFor more options, see ").append(command.qualifiedName());
      text.append(" --help-all.\n");
    }
    return text.toString();
  }

  private Map<String, String> options(Predicate<OptionSpec> wanted) {
    return command.options().stream()
        .filter(option -> !option.hidden() && wanted.test(option))
        .collect(
            Collectors.toMap(
                CommandHelpFormatter::names,
                option -> String.join(" ", option.description()),
                (first, _) -> first,
                LinkedHashMap::new));
  }

  /// Its short name and the first of its long ones, with the value that it takes.
  private static String names(OptionSpec option) {
    String names =
        Stream.of(
                Stream.of(option.names()).filter(name -> !name.startsWith("--")),
                Stream.of(option.names()).filter(name -> name.startsWith("--")))
            .flatMap(some -> some.limit(1))
            .collect(Collectors.joining(", "));
    String value =
        option.arity().min() == 0 ? " [" + option.paramLabel() + "]" : " " + option.paramLabel();
    return (names.startsWith("--") ? "    " + names : names)
        + (option.arity().max() == 0 ? "" : value);
  }

  private static void append(StringBuilder text, String heading, Map<String, String> rows) {
    if (rows.isEmpty()) {
      return;
    }
    String indent = " ".repeat(NAMES + 4);
    text.append('\n').append(heading).append(":\n");
    rows.forEach((name, meaning) ->
        text.append("  ")
            .append(name)
            .append(name.length() > NAMES ? "\n" + indent : " ".repeat(NAMES + 2 - name.length()))
            .append(wrapped(meaning, NAMES + 4))
            .append('\n'));
  }

  /// Breaks lines between words only.
  private static String wrapped(String text, int indent) {
    List<String> words = List.of(text.split("(?= )"));
    return String.join("\n" + " ".repeat(indent), LineWrapper.fill(words, WIDTH - indent, "", ""));
  }
}
