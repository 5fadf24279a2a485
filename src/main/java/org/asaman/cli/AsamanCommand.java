package org.asaman.cli;

import org.asaman.cli.commands.AbstractCliCommand;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.cli.terminal.ExitCode;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// The top-level `asaman` command, which prints the help when the user names no subcommand.
@Command(
    name = "asaman",
    customSynopsis = "asaman COMMAND [OPTIONS]",
    header = "Is the Python wheel that you install really built from its source?",
    description =
        "asaman builds wheels that anybody can rebuild to the byte (`asaman sync`, `asaman verify"
            + " wheels`), and it checks the published wheels that you keep (`asaman review`,"
            + " `asaman verify`). What a review must leave unchecked, a sync can build.",
    exitCodeList = "0:success",
    footer = {
      "asaman sync                  build your locked dependencies, and install them",
      "asaman run pytest            sync if needed, and run a command",
      "asaman verify wheels         rebuild your own wheels, and compare the results",
      "asaman review                check what an update of your lock file changes",
      "asaman verify --quick        compare published wheels with their source",
      "asaman verify --repository   rebuild published wheels, and check their commits",
      "asaman stress .              test whether your project builds reproducibly",
      "asaman-generate              list the hashes of your built wheels for pip"
    })
final class AsamanCommand extends AbstractCliCommand {
  @Override
  public Integer call() {
    CommandLine rootCommand = CommandLineRunner.createAsamanCommandLine(console);
    console.printLines(new CommandHelpFormatter(rootCommand.getCommandSpec(), false).toString());
    return ExitCode.OK;
  }
}
