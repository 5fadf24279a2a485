package org.asaman.apps.cli;

import org.asaman.apps.cli.commands.AbstractCliCommand;
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.apps.cli.terminal.ExitCode;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// The top-level `asaman` command, which prints the help when the user names no subcommand.
@Command(
    name = "asaman",
    customSynopsis = "asaman COMMAND [OPTIONS]",
    header = "Is the Python wheel that you install really built from its source?",
    description =
        "`asaman sync` builds your application's dependencies from source, and `asaman"
            + " verify wheels` proves that they came from your lock file. asaman also compares"
            + " published wheels with their source distribution and Git repository.",
    exitCodeList = "0:success",
    footer = {
      "asaman review                check what an update of your lock file changes",
      "asaman sync                  build your locked dependencies, and install them",
      "asaman verify wheels         rebuild your own wheels, and compare the results",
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
