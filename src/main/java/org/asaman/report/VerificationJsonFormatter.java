package org.asaman.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.check.result.DiffPreviewSelector;
import org.asaman.check.result.PackageChange;
import org.asaman.check.result.UnreviewedFile;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.UpdateDescription;
import org.asaman.check.result.UpdateRemark;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.json.WheelVerificationResultJson;
import org.asaman.check.result.policy.PolicyDecisionStatus;
import org.asaman.check.result.policy.VerificationPolicyDecision;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.SkippedOnlineChecks;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.Gate;
import org.asaman.gate.WaiverKey;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// Formats a verification report as JSON with the schema `asaman/verify/1`.
public final class VerificationJsonFormatter {
  private VerificationJsonFormatter() {}

  public static String format(String programVersion, VerificationReport report) {
    VerificationRunResult run = report.run();
    VerificationScope coverage = run.coverage();
    IdentityHashMap<WheelVerificationVerdict, Integer> wheelIndexes = new IdentityHashMap<>();
    List<WheelEntryJson> wheelsBySeverity = new ArrayList<>();
    Map<String, String> causeDescriptions = new TreeMap<>();
    Stream<WheelVerificationVerdict> failingWheels =
        report.failures().stream().flatMap(group -> group.wheels().stream());
    for (WheelVerificationVerdict wheel :
        Stream.concat(failingWheels, run.evaluatedWheels().stream()).toList()) {
      if (wheelIndexes.putIfAbsent(wheel, wheelIndexes.size()) == null) {
        wheelsBySeverity.add(WheelEntryJson.of(wheel));
      }
      wheel
          .result()
          .wheelComparison()
          .causes()
          .forEach(cause -> causeDescriptions.put(cause.toString(), cause.description()));
    }
    Map<String, Object> document =
        JsonReportFormatter.createDocument("asaman/verify/1", programVersion);
    document.put("verdict", run.passes() ? "pass" : "fail");
    List<String> summary = new ArrayList<>(report.summaryWithHints());
    if (!report.updates().isEmpty()) {
      summary.add(UpdateRow.formatTotals(report.updates()));
    }
    document.put("summary", summary);
    if (report.isReview() || !report.updates().isEmpty()) {
      document.put("updates", report.updates().stream().map(UpdateRowJson::of).toList());
      document.put("removed", PackageChangeFormatter.listRemovals(coverage.changes()));
    }
    if (report.isReview()) {
      document.put(
          "not-reviewed",
          coverage.unreviewedFiles().stream()
              .map(file -> UnreviewedFileJson.of(file, run.isStrict()))
              .toList());
    }
    document.put("counts", report.counts());
    document.put(
        "failures",
        report.failures().stream().map(group -> FailureGroupJson.of(group, wheelIndexes)).toList());
    document.put("causes", causeDescriptions);
    document.put("wheels", wheelsBySeverity);
    document.put("exceptions", run.usedAllowEntries().stream().map(AllowEntryJson::of).toList());
    document.put(
        "stale-exceptions",
        report.obsoleteAllowEntries().stream()
            .map(obsoleteEntry -> AllowEntryJson.of(obsoleteEntry.allowEntry()))
            .toList());
    document.put("python", coverage.pythonVersion());
    document.put("left-out", coverage.skippedItems());
    document.put("left-out-summary", SkippedPackagesFormatter.describeSkippedItems(coverage));
    document.put("skipped-groups", coverage.skippedGroups());
    coverage
        .loosenedSettings()
        .ifPresent(loosenedSettings -> document.put("since", loosenedSettings));
    coverage
        .wheelDirectory()
        .ifPresent(directory -> document.put("wheel-folder", directory.toString()));
    coverage
        .offline()
        .ifPresent(skippedChecks -> document.put("offline", OfflineJson.of(skippedChecks)));
    return JsonReportFormatter.serialize(document);
  }

  /// The JSON form of what a run with `--bundle` could not confirm.
  record OfflineJson(
      String bundle,
      @JsonProperty("weaker-proof") boolean weakerProof,
      @JsonProperty("untrusted-inputs") boolean untrustedInputs,
      List<SkippedCheckJson> unconfirmed) {
    static OfflineJson of(SkippedOnlineChecks skippedChecks) {
      return new OfflineJson(
          skippedChecks.bundle().toString(),
          skippedChecks.weakensProof(),
          skippedChecks.hasUntrustedInputs(),
          skippedChecks.subjects().entrySet().stream()
              .map(entry ->
                  new SkippedCheckJson(
                      entry.getKey().toString(), entry.getKey().description(), entry.getValue()))
              .toList());
    }
  }

  record SkippedCheckJson(String check, String description, List<String> subjects) {}

  /// The JSON form of a group of wheels that failed with the same findings.
  ///
  /// @param wheels indexes into the report's top-level `wheels` array
  record FailureGroupJson(
      List<Integer> wheels,
      VerificationResultLabel outcome,
      String summary,
      List<DiffPreviewSelector.Line> preview) {
    static FailureGroupJson of(
        WheelsWithSameFindings group, Map<WheelVerificationVerdict, Integer> wheelIndexes) {
      return new FailureGroupJson(
          group.wheels().stream().map(wheel -> wheelIndexes.getOrDefault(wheel, 0)).toList(),
          group.resultLabel(),
          group.summary(),
          group.findings().isEmpty()
              ? List.of()
              : DiffPreviewSelector.selectLines(
                  group.findings().getFirst(), DiffPreviewSelector.MAX_LINES_IN_JSON));
    }
  }

  /// The JSON form of a wheel's findings that the user has not accepted.
  ///
  /// @param members the files that differ from the rebuilt wheel
  /// @param contents the files that differ from the sdist, as found by `verify --quick`
  /// @param repository the files that differ from the git repository
  /// @param acceptable true if the user can accept at least one finding with `--accept`
  record UnacceptedFindingsJson(
      List<String> members, List<String> contents, List<String> repository, boolean acceptable) {
    static UnacceptedFindingsJson of(WheelVerificationVerdict wheel) {
      WheelToSdistComparisonResult unacceptedResult = wheel.wheelDecision().remainingResult();
      return new UnacceptedFindingsJson(
          unacceptedResult instanceof QuickVerificationResult
              ? List.of()
              : listFindingPaths(unacceptedResult),
          unacceptedResult instanceof QuickVerificationResult
              ? listFindingPaths(unacceptedResult)
              : List.of(),
          wheel
              .repositoryDecision()
              .map(VerificationPolicyDecision::remainingResult)
              .or(wheel.result()::repositoryCheck)
              .map(UnacceptedFindingsJson::listFindingPaths)
              .orElse(List.of()),
          wheel.decisions().anyMatch(decision -> !decision.acceptable().isEmpty()));
    }

    private static List<String> listFindingPaths(VerificationCheckResult outcome) {
      return outcome.majorFindings().stream().map(VerificationFinding::path).toList();
    }
  }

  /// The JSON form of a finding, with an excerpt of its file.
  ///
  /// @param line the source line number, if the finding is about new behavior in an updated package
  record FindingSummaryJson(
      String member,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> line,
      String what,
      List<DiffPreviewSelector.Line> preview) {
    static FindingSummaryJson of(VerificationFinding finding) {
      return new FindingSummaryJson(
          finding.path(),
          finding.newBehavior().map(behavior -> behavior.line()),
          VerificationMessageFormatter.describeFinding(finding),
          DiffPreviewSelector.selectLines(finding, DiffPreviewSelector.MAX_LINES_IN_JSON));
    }
  }

  /// The JSON form of an [UpdateCheckResult].
  record UpdateJson(
      Optional<String> previous,
      Optional<String> unchecked,
      List<String> causes,
      List<FindingSummaryJson> members,
      List<FindingSummaryJson> notes) {
    static UpdateJson of(UpdateCheckResult update, GitRepositoryCheckResult stops) {
      return new UpdateJson(
          update.previous().map(Version::toString),
          update.obstacle().map(problem -> problem.reason().toString()),
          stops.problems().stream().map(problem -> problem.reason().toString()).toList(),
          stops.blockingFindings().stream().map(FindingSummaryJson::of).toList(),
          stops.minorFindings().stream().map(FindingSummaryJson::of).toList());
    }
  }

  /// The JSON form of an [UpdateRow].
  ///
  /// @param wheels the file names of the new release's wheels that asaman inspected
  record UpdateRowJson(
      String name,
      String version,
      Optional<String> previous,
      String change,
      @JsonProperty("dev-only") boolean isForDevelopment,
      Optional<PackageChange.Source> source,
      List<String> gained,
      List<String> lost,
      @JsonProperty("other-pins") List<String> otherPins,
      String result,
      Optional<String> unchecked,
      @JsonProperty("waits-until") Optional<String> waitsUntil,
      Optional<String> repository,
      Optional<String> commit,
      Optional<String> tag,
      Optional<String> branch,
      @JsonProperty("compare-url") Optional<String> compareUrl,
      Optional<UpdateDescription.Size> size,
      List<UpdateRemark> news,
      List<String> wheels,
      List<FileJson> files) {
    record FileJson(
        String archive,
        String path,
        String result,
        String reason,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> rule) {}

    static UpdateRowJson of(UpdateRow row) {
      Optional<GitRepositoryCheckResult.SourceRevision> source = row.source();
      return new UpdateRowJson(
          row.name(),
          row.firstResult().artifact().version(),
          row.previous().map(Version::toString),
          row.kind().toString(),
          row.isForDevelopment(),
          row.change().flatMap(PackageChange::source),
          row.change().map(PackageChange::gained).orElse(List.of()),
          row.change().map(PackageChange::lost).orElse(List.of()),
          row.change().map(PackageChange::otherPins).orElse(List.of()),
          row.outcome().toString(),
          row.findUncheckedReason(),
          row.findWait().map(wait -> wait.end().toString()),
          source.map(revision -> revision.repositoryUrl()),
          source.flatMap(revision -> revision.commit()),
          source.flatMap(revision -> revision.tag()),
          source.flatMap(revision -> revision.branch()),
          row.compareUrl(),
          row.description().size(),
          row.description().remarks(),
          row.wheels().stream()
              .map(wheel -> wheel.result().artifact().filename())
              .filter(name -> !name.isEmpty())
              .toList(),
          row.files().stream()
              .map(file ->
                  new FileJson(
                      file.observation().archive(),
                      file.observation().path(),
                      file.outcome().toString(),
                      file.reason().toString(),
                      UpdatedFilesFormatter.findRule(file)))
              .toList());
    }
  }

  record AcceptedFindingJson(
      AcceptedFinding.Check check, String member, String decision, String reason) {
    static AcceptedFindingJson of(WaiverKey violation, AcceptedFinding acceptedFinding) {
      return new AcceptedFindingJson(
          violation.check(),
          violation.finding().map(VerificationFinding::path).orElse(""),
          acceptedFinding.describeSubject(),
          acceptedFinding.reason());
    }
  }

  record WheelEntryJson(
      @JsonUnwrapped WheelVerificationResultJson wheel,
      VerificationResultLabel outcome,
      List<FindingSummaryJson> notes,
      List<FindingSummaryJson> news,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpdateJson> update,
      List<AcceptedFindingJson> accepted,
      UnacceptedFindingsJson open,
      boolean counted,
      String decision,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<AllowEntryJson> exception,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<CheckDecisionsJson> decisions,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> inputs) {
    static WheelEntryJson of(WheelVerificationVerdict wheel) {
      WheelVerificationResult result = wheel.result();
      VerificationPolicyDecision<?> overallDecision = wheel.overallDecision();
      return new WheelEntryJson(
          WheelVerificationResultJson.of(result),
          result.wheelComparison().label(),
          result.minorFindings().stream().map(FindingSummaryJson::of).toList(),
          result.publication().newCapabilities().stream().map(FindingSummaryJson::of).toList(),
          result.update().map(update -> UpdateJson.of(update, wheel.updateStops().orElseThrow())),
          wheel
              .accepted()
              .map(entry -> AcceptedFindingJson.of(entry.getKey(), entry.getValue()))
              .toList(),
          UnacceptedFindingsJson.of(wheel),
          VerificationResultCounts.isWheel(wheel),
          formatDecision(overallDecision),
          overallDecision.status() == PolicyDecisionStatus.ALLOWED
              ? Optional.of(AllowEntryJson.of(overallDecision.allowEntries().getLast()))
              : Optional.empty(),
          wheel
              .repositoryDecision()
              .map(repositoryDecision ->
                  new CheckDecisionsJson(
                      formatDecision(wheel.wheelDecision()), formatDecision(repositoryDecision))),
          result.localRebuild().provenance().map(provenance -> provenance.lockStatus().toString()));
    }
  }

  record UnreviewedFileJson(
      String file, UnreviewedFile.Reason reason, String detail, boolean fails) {
    static UnreviewedFileJson of(UnreviewedFile file, boolean isStrict) {
      return new UnreviewedFileJson(
          file.file(),
          file.reason(),
          file.detail(),
          Gate.decideInput(file.toObservation(), isStrict).fails());
    }
  }

  record CheckDecisionsJson(String wheel, String repository) {}

  record AllowEntryJson(
      @JsonProperty("package") String subject,
      VerificationResultLabel result,
      Optional<String> sha256,
      String reason,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> paths) {
    static AllowEntryJson of(VerificationConfig.AllowEntry allowEntry) {
      return new AllowEntryJson(
          allowEntry.requirement(),
          allowEntry.result(),
          allowEntry.sha256(),
          allowEntry.reason(),
          allowEntry.paths().stream().map(PathGlob::text).toList());
    }
  }

  private static String formatDecision(VerificationPolicyDecision<?> decision) {
    return switch (decision.status()) {
      case PASSES -> "passes";
      case ALLOWED, ACCEPTED -> "allowed";
      case FAILS -> "fails";
      case UNCONFIRMED -> "unconfirmed";
      case NOT_COUNTED -> "not-counted";
    };
  }
}
