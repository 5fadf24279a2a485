package org.asaman.apps.cli;

import org.asaman.apps.cli.commands.ProgramCommand;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.apps.cli.terminal.Help;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// `asaman` alone: says what it is for and which commands there are.
@Command(
    name = "asaman",
    customSynopsis = "asaman COMMAND [OPTIONS]",
    header = "Is the Python wheel that you install really built from its source?",
    description =
        "asaman compares each wheel with its source distribution, and that with its repository. It also builds your own wheels: the same source gives the same bytes.",
    exitCodeList = "0:all is well",
    footer = {
      "asaman verify --quick            compare the wheels that you install with their source",
      "asaman verify --repository       rebuild them, and compare that source with its repository",
      "asaman build requirements.txt    build them all yourself, into ./wheels",
      "asaman stress .                  does your project build the same everywhere?"
    })
final class AsamanCommand extends ProgramCommand {
  @Override
  public Integer call() {
    CommandLine whole = Program.asaman(console);
    console.lines(new Help(whole.getCommandSpec(), false).toString());
    return ExitCode.OK;
  }
}
