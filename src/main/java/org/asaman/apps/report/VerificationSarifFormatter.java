package org.asaman.apps.report;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.LoosenedVerificationSetting;
import org.asaman.proof.model.VerificationFinding;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// A verification as SARIF 2.1.0: a result for each file that needs a look, at the line that asks
/// for its wheel.
public final class VerificationSarifFormatter {
  private static final int MAX_FILES = 100;
  private static final int MAX_LINES = 3;
  private static final int WIDTH = 500;

  /// GitHub shows this many, and refuses a file with five times as many.
  private static final int MAX_RESULTS = 5_000;

  private final List<Alert> alerts = new ArrayList<>();
  private final Map<String, Integer> fingerprints = new HashMap<>();
  private final SarifLocationResolver places;

  /// A result, with what its file can do. A setting has no such file.
  private record Alert(SarifRule rule, Optional<FileExecutionRisk> role, ObjectNode result) {
    /// Settings come first: they are few, and nothing else tells of them.
    static final Comparator<Alert> WORST_FIRST =
        Comparator.comparing((Alert alert) -> alert.role.isPresent())
            .thenComparing(alert -> alert.role.orElse(FileExecutionRisk.DATA));
  }

  private VerificationSarifFormatter(SarifLocationResolver places) {
    this.places = places;
  }

  /// Writes the log.
  ///
  /// @param folder where the command runs; paths are relative to its repository, or else to it
  public static String of(String program, VerificationReport report, Path folder) {
    VerificationSarifFormatter sarif =
        new VerificationSarifFormatter(SarifLocationResolver.around(folder));
    report.failures().forEach(sarif::add);
    report.coverage().since().ifPresent(since -> since.settings().forEach(sarif::review));
    ObjectNode log =
        JsonMapper.shared()
            .createObjectNode()
            .put("$schema", "https://json.schemastore.org/sarif-2.1.0.json")
            .put("version", "2.1.0");
    ObjectNode run = log.putArray("runs").addObject();
    ArrayNode rules =
        run.putObject("tool")
            .putObject("driver")
            .put("name", "asaman")
            .put("version", program.replaceFirst("^asaman ", ""))
            .putArray("rules");
    List<Alert> shown = sarif.alerts.stream().sorted(Alert.WORST_FIRST).limit(MAX_RESULTS).toList();
    Map<String, Alert> worstOfRule = new TreeMap<>();
    shown.forEach(alert -> worstOfRule.putIfAbsent(alert.rule().id(), alert));
    worstOfRule.values().forEach(alert -> describe(rules.addObject(), alert));
    ArrayNode notes =
        run.putArray("invocations")
            .addObject()
            .put("executionSuccessful", true)
            .putArray("toolExecutionNotifications");
    Stream.concat(report.summary().stream(), report.verified().stream())
        .forEach(line -> message(notes.addObject(), "note", List.of(line)));
    report.warnings().forEach(warning -> message(notes.addObject(), "warning", warning.lines()));
    int omitted = sarif.alerts.size() - shown.size();
    if (omitted > 0) {
      message(
          notes.addObject(),
          "warning",
          List.of(
              "left out: "
                  + ProblemFormatter.pluralize(omitted, "result")
                  + "; --json FILE has all"));
    }
    run.putArray("results").addAll(shown.stream().map(Alert::result).toList());
    return JsonReportFormatter.text(log);
  }

  /// GitHub reads a severity only from the rule, so that has the one of its worst result.
  private static void describe(ObjectNode node, Alert worst) {
    SarifRule rule = worst.rule();
    node.put("id", rule.id());
    node.putObject("shortDescription").put("text", rule.title());
    node.putObject("fullDescription").put("text", rule.description());
    node.putObject("help").put("text", rule.help());
    worst.role().ifPresent(role -> rate(node, role));
  }

  /// GitHub calls these scores critical, high and low.
  private static void rate(ObjectNode owner, FileExecutionRisk role) {
    owner
        .putObject("properties")
        .put(
            "security-severity",
            switch (role) {
              case STARTUP -> "9.5";
              case CODE -> "8.0";
              case DATA -> "3.0";
            })
        .putArray("tags")
        .add("security");
  }

  private void review(LoosenedVerificationSetting change) {
    ObjectNode result =
        JsonMapper.shared().createObjectNode().put("ruleId", SarifRule.LOOSENED.id());
    Optional<SarifLocationResolver.Place> place = places.of(new LineLocation(change.file(), 1));
    String where = place.isPresent() ? "" : " in " + change.file();
    message(result, "warning", List.of(change.sentence() + where));
    place(result.putArray("locations").addObject(), place);
    identify(result, hash(change.kind().id(), change.subject(), change.after()), "");
    alerts.add(new Alert(SarifRule.LOOSENED, Optional.empty(), result));
  }

  private void add(WheelsWithSameFindings group) {
    List<VerificationFinding> files = group.files();
    List<GitRepositoryCheckResult.Obstacle> obstacles = group.obstacles();
    obstacles.forEach(
        one -> result(group, SarifRule.of(one.reason()), Item.of(one.detail(), one.sentence())));
    boolean unconfirmed = group.isUnconfirmed();
    if ((files.isEmpty() && obstacles.isEmpty()) || unconfirmed) {
      result(
          group,
          unconfirmed ? SarifRule.UNCONFIRMED : SarifRule.ofResult(group.word()),
          Item.of("", group.summary()));
      return;
    }
    files.stream()
        .limit(MAX_FILES)
        .forEach(file -> result(group, SarifRule.of(file.rule()), Item.of(file)));
    if (files.size() > MAX_FILES) {
      result(
          group, SarifRule.ofResult(group.word()), Item.of(files.subList(MAX_FILES, files.size())));
    }
  }

  /// What one result tells of.
  ///
  /// @param fact tells apart the findings that one rule has for one member
  private record Item(
      String member, String fact, FileExecutionRisk role, String what, List<String> code) {
    static Item of(VerificationFinding file) {
      return new Item(
          file.member(),
          file.fact()
              .filter(fact -> !(fact instanceof FindingHeadlineDetail.ExplainedBy))
              .map(FindingHeadlineDetail::text)
              .orElse(""),
          file.role(),
          FindingExcerptFormatter.headline(file),
          FindingExcerptFormatter.preview(file, MAX_LINES));
    }

    static Item of(List<VerificationFinding> rest) {
      return new Item(
          "",
          "",
          FindingExcerptFormatter.worstRole(rest),
          FindingExcerptFormatter.more(rest),
          List.of());
    }

    /// What fails without a finding may hold any code.
    static Item of(String detail, String what) {
      return new Item(detail, "", FileExecutionRisk.CODE, what, List.of());
    }
  }

  private void result(WheelsWithSameFindings group, SarifRule rule, Item item) {
    DistributionFileId artifact = group.artifact();
    Optional<LineLocation> listedAt = group.listedAt();
    Optional<SarifLocationResolver.Place> place = listedAt.flatMap(places::of);
    ObjectNode result = JsonMapper.shared().createObjectNode().put("ruleId", rule.id());
    List<String> lines = new ArrayList<>();
    lines.add(artifact.subject() + " (" + group.word() + "): " + item.what());
    if (!group.names().isEmpty()) {
      lines.add("in " + group.names());
    }
    group.source().ifPresent(lines::add);
    listedAt.filter(_ -> place.isEmpty()).ifPresent(origin -> lines.add("listed at " + origin));
    lines.addAll(item.code());
    VerificationFailureHints.rebuildHint(group).map(Hint::oneLine).ifPresent(lines::add);
    message(
        result,
        "error",
        lines.stream().map(line -> DisplayTextSanitizer.truncate(line, WIDTH)).toList());
    ObjectNode location = result.putArray("locations").addObject();
    location
        .putArray("logicalLocations")
        .addObject()
        .put("name", DisplayTextSanitizer.escape(artifact.subject()))
        .put("kind", "package");
    place(location, place);
    identify(
        result, hash(artifact.subject(), group.sha256(), rule.id(), item.member()), item.fact());
    rate(result, item.role());
    alerts.add(new Alert(rule, Optional.of(item.role()), result));
  }

  /// GitHub reads only `primaryLocationLineHash`. Left to itself it hashes the line of the lock,
  /// which all findings of a package share. Equal ones are numbered, as it does.
  private void identify(ObjectNode result, String finding, String fact) {
    String hash = hash(finding, fact);
    result
        .putObject("partialFingerprints")
        .put("finding/v1", finding)
        .put("primaryLocationLineHash", hash + ":" + fingerprints.merge(hash, 1, Integer::sum));
  }

  private static String hash(String... parts) {
    return Digest.ofUtf8(String.join("\n", parts)).hash();
  }

  private void place(ObjectNode location, Optional<SarifLocationResolver.Place> own) {
    SarifLocationResolver.Place place = own.orElse(places.project());
    ObjectNode physical = location.putObject("physicalLocation");
    physical.putObject("artifactLocation").put("uri", place.uri());
    physical.putObject("region").put("startLine", place.line());
  }

  /// In a SARIF message, brackets make links and braces make placeholders.
  private static void message(ObjectNode owner, String level, List<String> lines) {
    String text =
        lines.stream().map(DisplayTextSanitizer::escape).collect(Collectors.joining("\n"));
    owner
        .put("level", level)
        .putObject("message")
        .put("text", text.replaceAll("[\\\\\\[\\]]", "\\\\$0").replaceAll("[{}]", "$0$0"));
  }
}
