package org.asaman.cli.terminal;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.report.LineWrapper;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/// Formats a command's `--help` text: the description, the options grouped into sections, and
/// examples.
///
/// @param showAllOptions whether to include rarely needed options and exit codes, as for
///   `--help-all`
public record CommandHelpFormatter(CommandSpec command, boolean showAllOptions) {
  /// The `order` value that puts a picocli option into the "Build options" section of the help.
  /// Options without an `order` appear under "Options".
  public static final int BUILD_SECTION = 1;

  public static final int INDEX_SECTION = 2;
  public static final int GENERAL_SECTION = 3;

  /// The `order` value for rarely needed options, which appear only in `--help-all`.
  public static final int ADVANCED_SECTION = 4;

  public static final int SERVER_SECTION = 5;

  private static final List<String> SECTION_HEADINGS =
      List.of(
          "Options",
          "Build options",
          "Index options",
          "General options",
          "Rarely needed options",
          "Options for build servers");

  /// The options that `--help` shows, by command name, for commands with too many options to fit on
  /// one screen.
  private static final Map<String, Set<String>> SHORT_HELP_OPTIONS =
      Map.of(
          "sync",
          Set.of(
              "--locked",
              "--fix",
              "--dry-run",
              "--no-install",
              "--no-dev",
              "--upgrade",
              "--group",
              "--extra",
              "--all-groups",
              "--all-extras",
              "--only-binary",
              "--no-binary",
              "--check-all",
              "--python",
              "--jobs",
              "--quiet"),
          "run",
          Set.of("--requirement", "--locked", "--no-dev", "--group", "--extra", "--quiet"),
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

  static final int MAX_LINE_WIDTH = 80;
  private static final int NAME_COLUMN_WIDTH = 24;

  @Override
  public String toString() {
    UsageMessageSpec usage = command.usageMessage();
    StringBuilder text = new StringBuilder();
    Stream.of(usage.header(), usage.description())
        .filter(lines -> lines.length > 0)
        .forEach(lines -> text.append(wrapText(String.join(" ", lines), 0)).append("\n\n"));
    text.append("Usage: ").append(String.join("\n       ", usage.customSynopsis())).append("\n");
    Map<String, String> arguments = new LinkedHashMap<>();
    command.positionalParameters().stream()
        .filter(argument -> !argument.hidden())
        .forEach(argument ->
            arguments.put(argument.paramLabel(), String.join(" ", argument.description())));
    appendSection(text, "Arguments", arguments);
    Map<String, String> commands = new LinkedHashMap<>();
    command
        .subcommands()
        .forEach((name, subcommand) ->
            commands.put(name, subcommand.getCommandSpec().usageMessage().header()[0]));
    appendSection(text, "Commands", commands);
    Set<String> shortHelpOptions = SHORT_HELP_OPTIONS.getOrDefault(command.name(), Set.of());
    if (showAllOptions || shortHelpOptions.isEmpty()) {
      IntStream.range(0, showAllOptions ? SECTION_HEADINGS.size() : ADVANCED_SECTION)
          .forEach(section ->
              appendSection(
                  text,
                  SECTION_HEADINGS.get(section),
                  describeOptions(option -> Math.max(0, option.order()) == section)));
    } else {
      appendSection(
          text,
          SECTION_HEADINGS.getFirst(),
          describeOptions(option -> shortHelpOptions.contains(option.longestName())));
    }
    if (showAllOptions) {
      appendSection(text, "Exit codes", usage.exitCodeList());
    }
    if (usage.footer().length > 0) {
      text.append("\nExamples:\n");
      Stream.of(usage.footer()).forEach(line -> text.append("  ").append(line).append('\n'));
    }
    if (!showAllOptions
        && command.options().stream().anyMatch(option -> option.order() >= ADVANCED_SECTION)) {
      text.append("\nFor more options, see ").append(command.qualifiedName());
      text.append(" --help-all.\n");
    }
    return text.toString();
  }

  private Map<String, String> describeOptions(Predicate<OptionSpec> filter) {
    Map<String, String> descriptions = new LinkedHashMap<>();
    for (OptionSpec option : command.options()) {
      if (!option.hidden() && filter.test(option)) {
        descriptions.putIfAbsent(formatOptionNames(option), String.join(" ", option.description()));
      }
    }
    return descriptions;
  }

  /// Formats an option's names and value label, such as `-o, --output DIR`.
  private static String formatOptionNames(OptionSpec option) {
    String names = String.join(", ", option.names());
    String valueLabel =
        option.arity().min() == 0 ? " [" + option.paramLabel() + "]" : " " + option.paramLabel();
    return (names.startsWith("--") ? "    " + names : names)
        + (option.arity().max() == 0 ? "" : valueLabel);
  }

  private static void appendSection(StringBuilder text, String heading, Map<String, String> rows) {
    if (rows.isEmpty()) {
      return;
    }
    String indent = " ".repeat(NAME_COLUMN_WIDTH + 4);
    text.append('\n').append(heading).append(":\n");
    rows.forEach((name, description) -> {
      int padding = NAME_COLUMN_WIDTH - name.length();
      text.append("  ").append(name).append(padding < 0 ? "\n" + indent : " ".repeat(padding + 2));
      text.append(wrapText(description, indent.length())).append('\n');
    });
  }

  /// Wraps `text` at spaces, and indents continuation lines by `indent` columns.
  private static String wrapText(String text, int indent) {
    List<String> words = List.of(text.split("(?= )"));
    return String.join(
        "\n" + " ".repeat(indent),
        LineWrapper.packIntoLines(words, MAX_LINE_WIDTH - indent, "", ""));
  }
}
