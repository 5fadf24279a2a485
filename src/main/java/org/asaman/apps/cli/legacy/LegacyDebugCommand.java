package org.asaman.apps.cli.legacy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.apps.cli.commands.ProgramCommand;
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

/// `asaman debug`, see [LegacyCommandTranslator]. Man pages and completion for fish are made from
/// today's help.
@Command(
    name = "debug",
    hidden = true,
    customSynopsis = "asaman debug pep440 | man DIR | fish",
    header = "An old command for tests and packagers.")
final class LegacyDebugCommand extends ProgramCommand {
  private final LegacyCommandForwarder program;

  LegacyDebugCommand(LegacyCommandForwarder program) {
    this.program = program;
  }

  @Parameters(index = "0", paramLabel = "WHAT", description = "pep440, man or fish.")
  String what = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DIR",
      description = "Write the man pages here.")
  Optional<Path> folder = Optional.empty();

  @Override
  public Integer call() {
    switch (what) {
      case "pep440" ->
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
              .lines()
              .map(new LegacyPep440QueryHandler()::answer)
              .forEach(console::line);
      case "man" -> commands().forEach(this::manPage);
      case "fish" -> commands().forEach(this::fish);
      default ->
          throw AsamanException.usage(
              "unknown argument '" + what + "'", Hint.of("see asaman debug --help"));
    }
    return ExitCode.OK;
  }

  private Stream<CommandSpec> commands() {

    return program.commands().map(CommandLine::getCommandSpec).distinct();
  }

  private void manPage(CommandSpec command) {
    Path pages =
        folder.orElseThrow(
            () -> AsamanException.usage("no folder is named", Hint.of("use asaman debug man DIR")));
    try {
      Files.createDirectories(pages);
    } catch (IOException e) {
      throw AsamanException.badFile(pages, "cannot be made", e, Hint.of("name another folder"));
    }
    String name = command.qualifiedName("-");
    String text =
        new CommandHelpFormatter(command, true)
            .toString()
            .lines()
            .map(line -> "\\&" + line.replace("\\", "\\e").replace("-", "\\-") + "\n")
            .collect(Collectors.joining());
    ReportFileWriter.write(
        pages.resolve(name + ".1"), ".TH " + name + " 1\n.SH DESCRIPTION\n.nf\n" + text, "folder");
  }

  private void fish(CommandSpec command) {
    String complete = "complete -c " + command.root().name();
    if (command.parent() != null) {
      console.line(complete + " -n __fish_use_subcommand -f -a " + command.name());
      complete += " -n '__fish_seen_subcommand_from " + command.name() + "'";
    }
    for (OptionSpec option : command.options()) {
      if (!option.hidden()) {
        String names =
            Stream.of(option.names())
                .map(name ->
                    name.startsWith("--") ? " -l " + name.substring(2) : " -s " + name.substring(1))
                .collect(Collectors.joining());
        console.line(complete + names + (option.arity().min() > 0 ? " -r" : ""));
      }
    }
  }
}
