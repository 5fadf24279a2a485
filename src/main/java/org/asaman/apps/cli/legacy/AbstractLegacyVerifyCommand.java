package org.asaman.apps.cli.legacy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.apps.cli.commands.CommonCommandOptions;
import org.asaman.apps.cli.commands.ProgramCommand;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.input.PublishedDistributionFetcher;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// What `reproduce` and `survey` share: they run `asaman verify`, and add their old grades to its
/// report.
abstract class AbstractLegacyVerifyCommand extends ProgramCommand {
  private final LegacyCommandForwarder program;

  AbstractLegacyVerifyCommand(LegacyCommandForwarder program) {
    this.program = program;
  }

  @Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--tries",
      paramLabel = "N",
      description = "Try up to N ways to build each wheel.")
  int tries;

  @Option(names = "--wheels", paramLabel = "KIND", description = "best, pure or native.")
  Optional<PublishedDistributionFetcher.Kind> kind = Optional.empty();

  @Mixin CommonCommandOptions common = new CommonCommandOptions();

  /// How `asaman verify` ended; it has no report if it stopped early.
  record Verified(int exitCode, Optional<ObjectNode> report) {}

  @Override
  public CommandLine in(Console caller) {
    CommandLine commandLine = super.in(caller);
    Stream.of("--sde", "--as-of", "--no-hash")
        .map(spec::findOption)
        .filter(Objects::nonNull)
        .forEach(spec::remove);
    return commandLine;
  }

  /// Runs `asaman verify` with these arguments, and the user's options that it shares.
  Verified verify(List<String> arguments, Path recipes) {
    List<String> words =
        new ArrayList<>(List.of("verify", "--rebuild", "--require=match", "--recipes=" + recipes));
    words.addAll(
        LegacyCommandTranslator.options(
            spec.commandLine().getParseResult(),
            List.of("--output", "--json", "--most", "--title")));
    words.addAll(arguments);
    try {
      Path json = Files.createTempFile("asaman-", ".json");
      try {
        words.add("--json=" + json);
        int exitCode = program.run(words.toArray(String[]::new));
        return new Verified(
            exitCode,
            JsonMapper.shared().readTree(json) instanceof ObjectNode report
                ? Optional.of(report)
                : Optional.empty());
      } finally {
        Files.deleteIfExists(json);
      }
    } catch (IOException e) {
      throw AsamanException.badFile(
          Path.of(System.getProperty("java.io.tmpdir")), "cannot be written", e);
    }
  }

  /// A report of `asaman verify` in the format `asaman/reproduce/1`.
  static String graded(ObjectNode report) {
    ObjectNode old = report.deepCopy().put("schema", "asaman/reproduce/1");
    old.path("wheels").forEach(wheel -> ((ObjectNode) wheel).put("grade", grade(wheel)));
    return old.toPrettyString() + "\n";
  }

  private static String grade(JsonNode wheel) {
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
