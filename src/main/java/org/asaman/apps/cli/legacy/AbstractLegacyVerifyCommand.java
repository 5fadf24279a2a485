package org.asaman.apps.cli.legacy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.apps.cli.commands.AbstractCliCommand;
import org.asaman.apps.cli.commands.CommonCommandOptions;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.proof.input.PublishedDistributionFetcher;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// The base class of the deprecated commands `asaman reproduce` and `asaman survey`. Both run
/// `asaman verify` and convert its report to their older output format.
abstract class AbstractLegacyVerifyCommand extends AbstractCliCommand {
  private final LegacyCommandForwarder forwarder;

  AbstractLegacyVerifyCommand(LegacyCommandForwarder forwarder) {
    this.forwarder = forwarder;
  }

  @Option(
      names = "--tries",
      paramLabel = "N",
      description = "Try up to N ways to build each wheel.")
  int maxBuildAttempts;

  @Option(
      names = "--wheels",
      paramLabel = "KIND",
      description = "The wheels to verify: best, pure or native.")
  Optional<PublishedDistributionFetcher.WheelFilter> wheelKind = Optional.empty();

  @Mixin CommonCommandOptions commonOptions = new CommonCommandOptions();

  /// The exit code and JSON report of an `asaman verify` run. The report is empty if the run
  /// stopped early.
  record VerifyOutcome(int exitCode, Optional<ObjectNode> report) {}

  @Override
  protected void adaptSharedOptions() {
    removeOptions("--sde", "--as-of", "--no-hash");
  }

  /// Runs `asaman verify` with the user's options plus `arguments`.
  ///
  /// @param recipeDirectory where to save the `.recipe.json` files, which say how each wheel was
  ///   rebuilt
  VerifyOutcome runVerify(List<String> arguments, Path recipeDirectory) {
    List<String> verifyArguments =
        new ArrayList<>(
            List.of("verify", "--rebuild", "--require=match", "--recipes=" + recipeDirectory));
    verifyArguments.addAll(
        formatMatchedOptions(parseResult(), List.of("--output", "--json", "--most", "--title")));
    verifyArguments.addAll(arguments);
    try {
      Path reportFile = Files.createTempFile("asaman-", ".json");
      try {
        verifyArguments.add("--json=" + reportFile);
        int exitCode = forwarder.run(verifyArguments.toArray(String[]::new));
        return new VerifyOutcome(
            exitCode,
            JsonMapper.shared().readTree(reportFile) instanceof ObjectNode report
                ? Optional.of(report)
                : Optional.empty());
      } finally {
        Files.deleteIfExists(reportFile);
      }
    } catch (IOException e) {
      throw AsamanException.badFile(
          Path.of(System.getProperty("java.io.tmpdir")),
          "failed to write a temporary file",
          e,
          Hint.of("check the directory's permissions and free space"));
    }
  }

  /// Converts an `asaman verify` JSON report to the older JSON format of `asaman reproduce`.
  static String formatLegacyReport(ObjectNode report) {
    ObjectNode legacyReport = report.deepCopy().put("schema", "asaman/reproduce/1");
    legacyReport
        .path("wheels")
        .forEach(wheel -> ((ObjectNode) wheel).put("grade", toLegacyGrade(wheel)));
    return legacyReport.toPrettyString() + "\n";
  }

  private static String toLegacyGrade(JsonNode wheel) {
    List<String> concerns = wheel.path("members").findValuesAsString("concern");
    return switch (wheel.path("result").asString()) {
      case "match" -> wheel.path("times-copied").asBoolean() ? "identical-with-clock" : "identical";
      case "repacked" ->
          Set.of("archive", "record").containsAll(concerns) ? "equivalent" : "metadata-only";
      case "unknown" -> "unbuildable";
      default -> concerns.contains("not-in-sdist") ? "not-from-sdist" : "different";
    };
  }
}
