package org.asaman.apps.cli.legacy;

import java.nio.file.Path;
import java.util.List;
import org.asaman.apps.cli.terminal.ReportFileWriter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements the hidden legacy command `asaman reproduce`, which forwards to `asaman verify
/// --require match`.
@Command(
    name = "reproduce",
    hidden = true,
    customSynopsis = "asaman reproduce TARGET... [OPTIONS]",
    header = "An old command: use asaman verify --require match --recipes DIR.",
    exitCodeList = {"0:every wheel matches", "1:at least one does not"})
final class LegacyReproduceCommand extends AbstractLegacyVerifyCommand {
  LegacyReproduceCommand(LegacyCommandForwarder forwarder) {
    super(forwarder);
  }

  @Parameters(paramLabel = "TARGET", description = "NAME==VERSION, a wheel or a recipe.")
  List<String> targets = List.of();

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      description = "Verify what a requirements file lists.")
  List<String> requirementsFiles = List.of();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "Write the recipes here (default: recipes).")
  Path recipeDirectory = Path.of("recipes");

  @Mixin ReportFileWriter reportWriter = new ReportFileWriter();

  @Override
  public Integer call() {
    reportWriter.prepare(console);
    if (targets.isEmpty() && requirementsFiles.isEmpty()) {
      throw AsamanException.usage(
          "nothing to reproduce", Hint.of("name NAME==VERSION, a wheel, a recipe or -r FILE"));
    }
    VerifyOutcome outcome = runVerify(targets, recipeDirectory);
    outcome
        .report()
        .ifPresent(report ->
            reportWriter.jsonFile.ifPresent(
                file -> ReportFileWriter.writeJson(console, file, formatLegacyReport(report))));
    return outcome.exitCode();
  }
}
