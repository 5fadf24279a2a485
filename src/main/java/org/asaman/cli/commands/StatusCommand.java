package org.asaman.cli.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.cli.terminal.ReportFileWriter;
import org.asaman.cli.terminal.StatusPrinter;
import org.asaman.sync.describe.ProjectStatus;
import org.asaman.sync.read.EmptyRequirementsCheck;
import org.asaman.sync.read.ProjectLayout;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Implements `asaman status`, which says what is installed and whether a sync has work to do.
@Command(
    name = "status",
    customSynopsis = "asaman status [FILE] [OPTIONS]",
    header = "Show what is installed, and whether a sync has work to do.",
    description =
        "Compares the installed files with your wheels, and counts the releases that were"
            + " compared with their commit. Changes nothing, and needs no network.",
    exitCodeList = {"0:everything is up to date", "1:`asaman sync` has work to do"},
    footer = {
      "asaman status            show a summary",
      "asaman status -v         also show a row for each package",
      "asaman status --json -   print the same as JSON"
    })
public final class StatusCommand extends AbstractCliCommand {
  @Mixin SingleRequirementsFileOption inputFileOption = new SingleRequirementsFileOption();

  @Mixin ReportFileWriter reportWriter = new ReportFileWriter();

  @Option(
      names = "--cache-dir",
      paramLabel = "DIR",
      order = CommandHelpFormatter.GENERAL_SECTION,
      description = "The cache directory (default: your system's, such as ~/.cache/asaman).")
  Optional<Path> cacheDirectory = Optional.empty();

  @Option(
      names = {"-v", "--verbose"},
      order = CommandHelpFormatter.GENERAL_SECTION,
      description = "Show a row for each package.")
  boolean verbose;

  @Override
  protected void adaptSharedOptions() {
    removeOptions("--html");
  }

  @Override
  public Integer call() throws InterruptedException {
    reportWriter.prepare(console);
    SyncCommand sync = createPlainSync();
    ProjectLayout layout = sync.projectLayout.get();
    inputFileOption.describeChoice(layout.input()).ifPresent(console::note);
    EmptyRequirementsCheck.run(
        layout, /* installs= */ true, console.environment(), List.of("asaman", "sync"));
    ProjectStatus status =
        runWithBuildService(
            sync.commonOptions,
            (service, _) -> ProjectStatus.of(sync.createSyncRequest(layout), service));

    StatusPrinter printer = new StatusPrinter(console, status, inputFileOption.files);
    if (verbose) {
      printer.printTable();
    }
    printer.printSummary();
    reportWriter.writeReports(console, printer::formatJson);
    return status.isUpToDate() ? ExitCode.OK : ExitCode.FAILED;
  }

  /// Returns the command `asaman sync FILE`, with the options that the project's settings give it.
  private SyncCommand createPlainSync() {
    SyncCommand sync = new SyncCommand();
    CommandLine _ = sync.createCommandLine(console);
    sync.inputFileOption.files = inputFileOption.files;
    sync.applySettings();
    cacheDirectory.ifPresent(folder -> sync.commonOptions.cacheDirectory = Optional.of(folder));
    sync.commonOptions.quiet = true;
    return sync;
  }
}
