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

/// `asaman reproduce`, see [LegacyCommandTranslator].
@Command(
    name = "reproduce",
    hidden = true,
    customSynopsis = "asaman reproduce TARGET... [OPTIONS]",
    header = "An old command: use asaman verify --require match --recipes DIR.",
    exitCodeList = {"0:every wheel matches", "1:at least one does not"})
final class LegacyReproduceCommand extends AbstractLegacyVerifyCommand {
  LegacyReproduceCommand(LegacyCommandForwarder program) {
    super(program);
  }

  @Parameters(paramLabel = "TARGET", description = "NAME==VERSION, a wheel or a recipe.")
  List<String> targets = List.of();

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      description = "Verify what a requirements file lists.")
  List<String> requirements = List.of();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description = "Write the recipes here (default: recipes).")
  Path output = Path.of("recipes");

  @Mixin ReportFileWriter files = new ReportFileWriter();

  @Override
  public Integer call() {
    files.prepare(console);
    if (targets.isEmpty() && requirements.isEmpty()) {
      throw AsamanException.usage(
          "nothing to reproduce", Hint.of("name NAME==VERSION, a wheel, a recipe or -r FILE"));
    }
    Verified verified = verify(targets, output);
    verified
        .report()
        .ifPresent(report ->
            files.json.ifPresent(
                file -> ReportFileWriter.writeJson(console, file, graded(report))));
    return verified.exitCode();
  }
}
