package org.asaman.report;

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
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.check.result.VerificationScope;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SkippedOnlineChecks;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FileExecutionRisk;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Formats a verification report as SARIF 2.1.0 for code scanning. Each finding becomes a result
/// that points at the package's line in the lock or requirements file.
public final class VerificationSarifFormatter {
  private static final int MAX_FILES_PER_FAILURE = 100;
  private static final int MAX_PREVIEW_LINES = 3;
  private static final int MAX_LINE_CHARS = 500;

  /// The maximum number of results to write. GitHub displays at most 5,000 results, and rejects a
  /// SARIF file with more than 25,000.
  private static final int MAX_RESULTS = 5_000;

  private final List<Alert> alerts = new ArrayList<>();
  private final Map<String, Integer> fingerprintCounts = new HashMap<>();
  private final VerificationReport report;
  private final SarifLocationResolver locationResolver;

  /// A GitHub code scanning alert.
  ///
  /// @param risk how dangerous the reported file is; empty if the alert reports a changed setting
  ///   instead of a file
  /// @param sarifJson the alert as an entry of SARIF's `results` array
  private record Alert(SarifRule rule, Optional<FileExecutionRisk> risk, ObjectNode sarifJson) {
    /// Sorts the most important alerts first. Warnings about weakened verification settings rank
    /// highest, because they are easy to miss in a run that passes.
    static final Comparator<Alert> WORST_FIRST =
        Comparator.comparing((Alert alert) -> alert.risk.isPresent())
            .thenComparing(alert -> alert.risk.orElse(FileExecutionRisk.DATA));
  }

  private VerificationSarifFormatter(
      VerificationReport report, SarifLocationResolver locationResolver) {
    this.report = report;
    this.locationResolver = locationResolver;
  }

  /// Returns the report as a SARIF document. Paths are relative to the git repository that contains
  /// `workingDirectory`, or to `workingDirectory` if there is no repository.
  public static String format(
      String programVersion, VerificationReport report, Path workingDirectory) {
    VerificationSarifFormatter formatter =
        new VerificationSarifFormatter(
            report, SarifLocationResolver.forWorkingDirectory(workingDirectory));
    report.failures().forEach(formatter::addFailureAlerts);
    VerificationScope coverage = report.coverage();
    coverage
        .loosenedSettings()
        .ifPresent(changes -> changes.settings().forEach(formatter::addLoosenedSettingAlert));
    coverage
        .offline()
        .filter(SkippedOnlineChecks::weakensProof)
        .ifPresent(formatter::addOfflineAlert);
    ObjectNode sarifLog =
        JsonMapper.shared()
            .createObjectNode()
            .put("$schema", "https://json.schemastore.org/sarif-2.1.0.json")
            .put("version", "2.1.0");
    ObjectNode run = sarifLog.putArray("runs").addObject();
    ArrayNode rules =
        run.putObject("tool")
            .putObject("driver")
            .put("name", "asaman")
            .put("version", programVersion.replaceFirst("^asaman ", ""))
            .putArray("rules");
    // Sort before truncating, so that only the least important alerts are dropped.
    List<Alert> reportedAlerts =
        formatter.alerts.stream().sorted(Alert.WORST_FIRST).limit(MAX_RESULTS).toList();
    Map<String, Alert> worstAlertByRuleId = new TreeMap<>();
    reportedAlerts.forEach(alert -> worstAlertByRuleId.putIfAbsent(alert.rule().id(), alert));
    worstAlertByRuleId.values().forEach(alert -> putRuleDefinition(rules.addObject(), alert));
    ArrayNode notifications =
        run.putArray("invocations")
            .addObject()
            .put("executionSuccessful", true)
            .putArray("toolExecutionNotifications");
    Stream.concat(report.summaryWithHints().stream(), report.formatVerifiedReleases().stream())
        .forEach(line -> putMessage(notifications.addObject(), "note", List.of(line)));
    report
        .warnings()
        .forEach(warning -> putMessage(notifications.addObject(), "warning", warning.lines()));
    int omittedCount = formatter.alerts.size() - reportedAlerts.size();
    if (omittedCount > 0) {
      String results = ProblemFormatter.pluralize(omittedCount, "result");
      String text = "left out: " + results + " (`--json` lists all)";
      putMessage(notifications.addObject(), "warning", List.of(text));
    }
    run.putArray("results").addAll(reportedAlerts.stream().map(Alert::sarifJson).toList());
    return JsonReportFormatter.serialize(sarifLog);
  }

  /// Writes the ID, description and severity of a SARIF rule into `ruleJson`.
  ///
  /// @param worstAlert the most severe alert reported under the rule
  private static void putRuleDefinition(ObjectNode ruleJson, Alert worstAlert) {
    SarifRule rule = worstAlert.rule();
    ruleJson.put("id", rule.id());
    ruleJson.putObject("shortDescription").put("text", rule.title());
    ruleJson.putObject("fullDescription").put("text", rule.description());
    ruleJson.putObject("help").put("text", rule.help());
    // GitHub reads severity only from rules, so the rule gets the severity of its worst alert.
    worstAlert.risk().ifPresent(risk -> putSecuritySeverity(ruleJson, risk));
  }

  /// Sets the `security-severity` score for `risk`. GitHub displays 9.5 as critical, 8.0 as high
  /// and 3.0 as low.
  private static void putSecuritySeverity(ObjectNode node, FileExecutionRisk risk) {
    String score =
        switch (risk) {
          case STARTUP -> "9.5";
          case CODE -> "8.0";
          case DATA -> "3.0";
        };
    node.putObject("properties").put("security-severity", score).putArray("tags").add("security");
  }

  private void addLoosenedSettingAlert(LoosenedVerificationSetting change) {
    Optional<SarifLocationResolver.FileLocation> fileLocation =
        locationResolver.resolve(new LineLocation(change.file(), 1));
    String text = change.describe() + (fileLocation.isPresent() ? "" : " in " + change.file());
    String hash = hashParts(change.kind().id(), change.subject(), change.after());
    addWarning(SarifRule.LOOSENED_SETTING, List.of(text), fileLocation, hash);
  }

  /// Code scanning shows no notification, so the limits of an offline run get an alert.
  private void addOfflineAlert(SkippedOnlineChecks skippedChecks) {
    List<String> lines = new ArrayList<>(List.of("an offline run cannot confirm:"));
    lines.addAll(skippedChecks.describe());
    addWarning(SarifRule.OFFLINE, lines, Optional.empty(), hashParts(SarifRule.OFFLINE.id()));
  }

  private void addWarning(
      SarifRule rule,
      List<String> lines,
      Optional<SarifLocationResolver.FileLocation> fileLocation,
      String identityHash) {
    ObjectNode result = JsonMapper.shared().createObjectNode().put("ruleId", rule.id());
    putMessage(result, "warning", lines);
    putPhysicalLocation(result.putArray("locations").addObject(), fileLocation);
    putFingerprints(result, identityHash, "");
    alerts.add(new Alert(rule, Optional.empty(), result));
  }

  private void addFailureAlerts(WheelsWithSameFindings group) {
    List<VerificationFinding> findings = group.findings();
    List<GitRepositoryCheckResult.RepositoryProblem> problems = group.repositoryProblems();
    problems.forEach(problem ->
        addAlert(
            group,
            SarifRule.forRepositoryFailure(problem.reason()),
            AlertContent.forGeneralFailure(problem.detail(), problem.describe())));
    boolean isUnconfirmed = group.isUnconfirmed();
    if ((findings.isEmpty() && problems.isEmpty()) || isUnconfirmed) {
      addAlert(
          group,
          isUnconfirmed ? SarifRule.UNCONFIRMED : SarifRule.forResultLabel(group.resultLabel()),
          AlertContent.forGeneralFailure("", group.summaryWithoutHints()));
      return;
    }
    for (VerificationFinding finding : findings.stream().limit(MAX_FILES_PER_FAILURE).toList()) {
      AlertContent content = AlertContent.forFinding(finding, group.diffLabels());
      addAlert(group, SarifRule.forFindingType(finding.type()), content);
    }
    if (findings.size() > MAX_FILES_PER_FAILURE) {
      addAlert(
          group,
          SarifRule.forResultLabel(group.resultLabel()),
          AlertContent.forOmittedFindings(
              findings.subList(MAX_FILES_PER_FAILURE, findings.size())));
    }
  }

  /// The content of a GitHub code scanning alert.
  ///
  /// @param subject what the alert is about, usually a file path such as `pkg/a.py`
  /// @param distinguishingDetail text that tells apart several alerts about one file, such as an
  ///   added line
  private record AlertContent(
      String subject,
      String distinguishingDetail,
      FileExecutionRisk risk,
      String headline,
      List<String> previewLines) {
    static AlertContent forFinding(VerificationFinding finding, DiffSideLabels labels) {
      return new AlertContent(
          finding.path(),
          finding
              .messageDetail()
              .filter(detail ->
                  !(detail instanceof VerificationFindingDetail.HarmlessDifferenceRuleName))
              .map(VerificationFindingDetail::text)
              .orElse(""),
          finding.executionRisk(),
          VerificationFindingFormatter.formatHeadline(finding),
          VerificationFindingFormatter.formatPreview(finding, labels, MAX_PREVIEW_LINES));
    }

    static AlertContent forOmittedFindings(List<VerificationFinding> omittedFindings) {
      return new AlertContent(
          "",
          "",
          VerificationFindingFormatter.findHighestRisk(omittedFindings),
          VerificationFindingFormatter.formatOmittedFiles(omittedFindings),
          List.of());
    }

    /// Creates the content of an alert about a whole package rather than one of its files.
    static AlertContent forGeneralFailure(String subject, String headline) {
      // Rate the risk as `CODE`, because executable code cannot be ruled out.
      return new AlertContent(subject, "", FileExecutionRisk.CODE, headline, List.of());
    }
  }

  private void addAlert(WheelsWithSameFindings group, SarifRule rule, AlertContent content) {
    DistributionFileId artifact = group.artifact();
    Optional<LineLocation> requirementLocation = group.requirementLocation();
    Optional<SarifLocationResolver.FileLocation> fileLocation =
        requirementLocation.flatMap(locationResolver::resolve);
    ObjectNode result = JsonMapper.shared().createObjectNode().put("ruleId", rule.id());
    List<String> lines = new ArrayList<>();
    lines.add(artifact.displayName() + " (" + group.resultLabel() + "): " + content.headline());
    if (!group.formatFileNames().isEmpty()) {
      lines.add("in " + group.formatFileNames());
    }
    group.formatRepositoryAndCommit().ifPresent(lines::add);
    requirementLocation
        .filter(_ -> fileLocation.isEmpty())
        .ifPresent(sourceLine -> lines.add("listed at " + sourceLine));
    lines.addAll(content.previewLines());
    Stream.concat(
            report.hintsFor(group).stream(),
            VerificationFailureHints.suggestRebuild(group, report).stream())
        .map(Hint::oneLine)
        .forEach(lines::add);
    putMessage(
        result,
        "error",
        lines.stream().map(line -> DisplayTextSanitizer.truncate(line, MAX_LINE_CHARS)).toList());
    ObjectNode location = result.putArray("locations").addObject();
    location
        .putArray("logicalLocations")
        .addObject()
        .put("name", DisplayTextSanitizer.escape(artifact.displayName()))
        .put("kind", "package");
    putPhysicalLocation(location, fileLocation);
    putFingerprints(
        result,
        hashParts(
            artifact.displayName(), group.checkedFileSha256OrEmpty(), rule.id(), content.subject()),
        content.distinguishingDetail());
    putSecuritySeverity(result, content.risk());
    alerts.add(new Alert(rule, Optional.of(content.risk()), result));
  }

  /// Adds fingerprints to a SARIF result, so that GitHub recognizes the result in later runs.
  ///
  /// @param identityHash a hash of what the result is about, such as the package, rule and file
  ///   path
  /// @param distinguishingDetail text that tells apart results with the same `identityHash`
  private void putFingerprints(
      ObjectNode result, String identityHash, String distinguishingDetail) {
    // GitHub reads only `primaryLocationLineHash`. Its default is a hash of the lock file line,
    // which is equal for all findings of a package. Duplicates are numbered as GitHub numbers them.
    String hash = hashParts(identityHash, distinguishingDetail);
    result
        .putObject("partialFingerprints")
        .put("finding/v1", identityHash)
        .put(
            "primaryLocationLineHash", hash + ":" + fingerprintCounts.merge(hash, 1, Integer::sum));
  }

  private static String hashParts(String... parts) {
    return Digest.ofUtf8(String.join("\n", parts)).hash();
  }

  private void putPhysicalLocation(
      ObjectNode location, Optional<SarifLocationResolver.FileLocation> preferredLocation) {
    SarifLocationResolver.FileLocation fileLocation =
        preferredLocation.orElse(locationResolver.fallbackLocation());
    ObjectNode physicalLocation = location.putObject("physicalLocation");
    physicalLocation.putObject("artifactLocation").put("uri", fileLocation.uri());
    physicalLocation.putObject("region").put("startLine", fileLocation.line());
  }

  /// Sets the message text and the level, such as `warning`, of a SARIF result or notification.
  private static void putMessage(
      ObjectNode resultOrNotification, String level, List<String> lines) {
    // Escape brackets and braces too, because SARIF treats them as links and placeholders.
    String text =
        lines.stream().map(DisplayTextSanitizer::escape).collect(Collectors.joining("\n"));
    resultOrNotification
        .put("level", level)
        .putObject("message")
        .put("text", text.replaceAll("[\\\\\\[\\]]", "\\\\$0").replaceAll("[{}]", "$0$0"));
  }
}
