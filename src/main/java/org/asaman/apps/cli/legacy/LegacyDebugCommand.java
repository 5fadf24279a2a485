package org.asaman.apps.cli.legacy;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.cli.commands.AbstractCliCommand;
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.ReportFileWriter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/// Implements the hidden `asaman debug` command. Packagers use it to generate man pages and fish
/// completions, and tests use it to exercise the PEP 440 version parser.
@Command(
    name = "debug",
    hidden = true,
    customSynopsis = "asaman debug pep440 | man DIR | fish",
    header = "Legacy tools for tests and packagers.")
final class LegacyDebugCommand extends AbstractCliCommand {
  private final LegacyCommandForwarder forwarder;

  LegacyDebugCommand(LegacyCommandForwarder forwarder) {
    this.forwarder = forwarder;
  }

  @Parameters(
      index = "0",
      paramLabel = "WHAT",
      description =
          "pep440 (answer version queries), man (write man pages) or fish (print completions).")
  String action = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DIR",
      description = "The output directory for the man pages.")
  Optional<Path> manPageDirectory = Optional.empty();

  @Override
  public Integer call() {
    switch (action) {
      case "pep440" ->
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
              .lines()
              .map(new LegacyVersionParserDebugTool()::handleQuery)
              .forEach(console::printLine);
      case "man" -> listCommandSpecs().forEach(this::writeManPage);
      case "fish" -> listCommandSpecs().forEach(this::printFishCompletions);
      default ->
          throw AsamanException.usage(
              "unknown argument '" + action + "'", Hint.of("pass `pep440`, `man` or `fish`"));
    }
    return ExitCode.OK;
  }

  private Stream<CommandSpec> listCommandSpecs() {

    return forwarder.listCommands().map(CommandLine::getCommandSpec).distinct();
  }

  private void writeManPage(CommandSpec command) {
    Path directory =
        manPageDirectory.orElseThrow(() ->
            AsamanException.usage(
                "missing the output directory for the man pages",
                Hint.command("to write them to ./man, run", "asaman", "debug", "man", "./man")));
    createDirectory(directory, Hint.of("pass a writable directory"));
    String name = command.qualifiedName("-");
    String text =
        new CommandHelpFormatter(command, true)
            .toString()
            .lines()
            .map(line -> "\\&" + line.replace("\\", "\\e").replace("-", "\\-") + "\n")
            .collect(Collectors.joining());
    ReportFileWriter.writeFile(
        directory.resolve(name + ".1"), ".TH " + name + " 1\n.SH DESCRIPTION\n.nf\n" + text, "DIR");
  }

  private void printFishCompletions(CommandSpec command) {
    String completePrefix = "complete -c " + command.root().name();
    if (command.parent() != null) {
      console.printLine(completePrefix + " -n __fish_use_subcommand -f -a " + command.name());
      completePrefix += " -n '__fish_seen_subcommand_from " + command.name() + "'";
    }
    for (OptionSpec option : command.options()) {
      if (!option.hidden()) {
        String names =
            Stream.of(option.names())
                .map(name ->
                    name.startsWith("--") ? " -l " + name.substring(2) : " -s " + name.substring(1))
                .collect(Collectors.joining());
        console.printLine(completePrefix + names + (option.arity().min() > 0 ? " -r" : ""));
      }
    }
  }
}
