package org.asaman.apps.report;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Printable;
import org.asaman.formats.requirements.Origin;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.SettingChange;
import org.asaman.proof.verify.Decision;
import org.asaman.proof.verify.Verification;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// A verification as SARIF 2.1.0: a result for each file that needs a look, at the line that asks
/// for its wheel.
public final class VerifySarif {
  private static final int MOST_FILES = 100;
  private static final int MOST_LINES = 3;
  private static final String LOOSENED = "loosened-setting";
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();
  private final ArrayNode results = JSON.createArrayNode();
  private final Set<String> rules = new TreeSet<>();
  private final Path root;

  private VerifySarif(Path root) {
    this.root = root;
  }

  /// Writes the log.
  ///
  /// @param folder where the command runs; paths are relative to its repository, or else to it
  public static String of(String program, Verification verification, Path folder) {
    Path here = folder.toAbsolutePath().normalize();
    VerifySarif sarif =
        new VerifySarif(
            Stream.iterate(here, Objects::nonNull, Path::getParent)
                .filter(path -> Files.exists(path.resolve(".git")))
                .findFirst()
                .orElse(here));
    WheelGroup.failures(verification).forEach(sarif::add);
    verification.coverage().since().ifPresent(since -> since.settings().forEach(sarif::review));
    ObjectNode log =
        JSON.createObjectNode()
            .put("$schema", "https://json.schemastore.org/sarif-2.1.0.json")
            .put("version", "2.1.0");
    ObjectNode run = log.putArray("runs").addObject();
    ArrayNode rules =
        run.putObject("tool")
            .putObject("driver")
            .put("name", "asaman")
            .put("version", program.replaceFirst("^asaman ", ""))
            .putArray("rules");
    sarif.rules.forEach(id ->
        rules
            .addObject()
            .put("id", id)
            .putObject("shortDescription")
            .put(
                "text",
                id.equals(LOOSENED)
                    ? "The change adds or loosens a setting"
                    : "A wheel needs a look: " + id.replace('-', ' ')));
    ArrayNode notes =
        run.putArray("invocations")
            .addObject()
            .put("executionSuccessful", true)
            .putArray("toolExecutionNotifications");
    new VerifySummary(verification, line -> message(notes.addObject(), "note", List.of(line)))
        .print();
    RepositoryText.verified(verification)
        .forEach(line -> message(notes.addObject(), "note", List.of(line)));
    AdviceText.warnings(verification)
        .forEach(line -> message(notes.addObject(), "warning", List.of(line)));
    run.set("results", sarif.results);
    return JSON.writeValueAsString(log) + "\n";
  }

  private void review(SettingChange change) {
    rules.add(LOOSENED);
    ObjectNode result = results.addObject().put("ruleId", LOOSENED);
    message(result, "warning", List.of(change.sentence()));
    Path file = Path.of(change.file()).toAbsolutePath().normalize();
    place(result.putArray("locations").addObject(), file, 1);
  }

  private void add(WheelGroup group) {
    List<Finding> files = group.files();
    List<RepositoryOutcome.Obstacle> obstacles =
        group.open().map(RepositoryOutcome::obstacles).orElse(List.of());
    obstacles.forEach(
        one -> result(group, one.reason().toString(), one.detail(), one.sentence(), List.of()));
    boolean unconfirmed = group.decision() instanceof Decision.Unconfirmed;
    if ((files.isEmpty() && obstacles.isEmpty()) || unconfirmed) {
      result(group, unconfirmed ? "unconfirmed" : group.word(), "", group.summary(), List.of());
      return;
    }
    files.stream()
        .limit(MOST_FILES)
        .forEach(file ->
            result(
                group,
                file.rule().toString(),
                file.member(),
                CodeText.headline(file),
                CodeText.preview(file, MOST_LINES)));
    if (files.size() > MOST_FILES) {
      result(
          group,
          group.word(),
          "",
          CodeText.more(files.subList(MOST_FILES, files.size())),
          List.of());
    }
  }

  private void result(
      WheelGroup group, String rule, String member, String what, List<String> code) {
    Artifact artifact = group.wheel().artifact();
    rules.add(rule);
    ObjectNode result = results.addObject().put("ruleId", rule);
    List<String> lines = new ArrayList<>();
    lines.add(artifact.subject() + " (" + group.word() + "): " + what);
    if (!group.names().isEmpty()) {
      lines.add("in " + group.names());
    }
    group.source().ifPresent(lines::add);
    lines.addAll(code);
    if (AdviceText.rebuildMayHelp(group)) {
      lines.add(AdviceText.REBUILD);
    }
    message(result, "error", lines);
    ObjectNode location = result.putArray("locations").addObject();
    location
        .putArray("logicalLocations")
        .addObject()
        .put("name", Printable.of(artifact.subject()))
        .put("kind", "package");
    group.wheel().listedAt().ifPresent(origin -> place(location, origin));
    result
        .putObject("partialFingerprints")
        .put(
            "finding/v1",
            Digest.of(
                    String.join("\n", artifact.subject(), group.hashes().getFirst(), rule, member)
                        .getBytes(UTF_8))
                .hash());
  }

  private void place(ObjectNode location, Origin origin) {
    Path file = Path.of(origin.file()).toAbsolutePath().normalize();
    if (Files.isRegularFile(file)) {
      place(location, file, origin.line());
    }
  }

  private void place(ObjectNode location, Path file, int line) {
    URI uri = root.toUri().relativize(file.toUri());
    ObjectNode physical = location.putObject("physicalLocation");
    physical
        .putObject("artifactLocation")
        .put(
            "uri",
            uri.isAbsolute() ? uri.toASCIIString() : uri.toASCIIString().replace(":", "%3A"));
    physical.putObject("region").put("startLine", Math.max(1, line));
  }

  /// In a SARIF message, brackets make links and braces make placeholders.
  private static void message(ObjectNode owner, String level, List<String> lines) {
    String text = lines.stream().map(Printable::of).collect(Collectors.joining("\n"));
    owner
        .put("level", level)
        .putObject("message")
        .put("text", text.replaceAll("[\\\\\\[\\]]", "\\\\$0").replaceAll("[{}]", "$0$0"));
  }
}
