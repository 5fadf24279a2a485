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

/// Implements the hidden legacy command `asaman reproduce`.
///
/// Forwards to `asaman verify --require match`.
@Command(
    name = "reproduce",
    hidden = true,
    customSynopsis = "asaman reproduce TARGET... [OPTIONS]",
    header = "Legacy command: use `asaman verify --require match --recipes DIR` instead.",
    exitCodeList = {"0:every wheel matches", "1:at least one wheel does not match"})
final class LegacyReproduceWheelCommand extends AbstractLegacyVerifyCommand {
  LegacyReproduceWheelCommand(LegacyCommandForwarder forwarder) {
    super(forwarder);
  }

  @Parameters(paramLabel = "TARGET", description = "NAME==VERSION, a wheel or a .recipe.json file.")
  List<String> targets = List.of();

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      description = "Verify the packages in a requirements file.")
  List<String> requirementsFiles = List.of();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "Save how each wheel was rebuilt in this directory (default: recipes).")
  Path recipeDirectory = Path.of("recipes");

  @Mixin ReportFileWriter reportWriter = new ReportFileWriter();

  @Override
  public Integer call() {
    reportWriter.prepare(console);
    if (targets.isEmpty() && requirementsFiles.isEmpty()) {
      throw AsamanException.usage(
          "nothing to reproduce",
          Hint.of("pass NAME==VERSION, a wheel, a .recipe.json file or `-r FILE`"));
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
