package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.FindingPreviewLineSelector;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.RebuildCheckResult;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.ObsoleteAllowEntry;
import org.asaman.proof.policy.PolicyDecisionStatus;
import org.asaman.proof.policy.VerificationRunResult;
import org.asaman.proof.policy.WheelWithPolicyDecisions;

/// All that a verification has to say. Text, Markdown, SARIF, JSON, the page and the server only
/// print it.
///
/// @param summary the lines that say how the run went as a whole
/// @param failures all that needs a look; what was found comes before what could not be checked
/// @param repositoryComparisons a group for each comparison with a repository, the worst first
public record VerificationReport(
    VerificationRunResult run,
    VerificationResultCounts counts,
    List<String> summary,
    List<WheelsWithSameFindings> failures,
    List<WheelsWithSameFindings> repositoryComparisons,
    List<ObsoleteAllowEntry> obsoleteAllowEntries) {
  public static VerificationReport of(VerificationRunResult run) {
    return of(run, List.of());
  }

  public static VerificationReport of(
      VerificationRunResult run, List<ObsoleteAllowEntry> obsoleteAllowEntries) {
    List<WheelsWithSameFindings> repositoryComparisons =
        WheelsWithSameFindings.groupByRepositoryResult(run.evaluatedWheels());
    List<WheelsWithSameFindings> failures =
        Stream.concat(
                WheelsWithSameFindings.groupFailingWheels(run.evaluatedWheels()),
                repositoryComparisons.stream().filter(group -> group.decision().fails()))
            .sorted(WheelsWithSameFindings.WORST_FIRST)
            .toList();
    VerificationResultCounts counts = VerificationResultCounts.of(run);
    return new VerificationReport(
        run,
        counts,
        VerificationSummaryFormatter.formatLines(run, counts, repositoryComparisons),
        failures,
        repositoryComparisons,
        obsoleteAllowEntries);
  }

  /// The failures as people read them: one for each release, but for those of
  /// [#formatMissingSdistSummary].
  List<WheelsWithSameFindings> failuresByRelease() {
    boolean hasMissingSdistSummary = formatMissingSdistSummary().isPresent();
    return WheelsWithSameFindings.mergeByRelease(
        failures.stream()
            .filter(group -> !hasMissingSdistSummary || !group.onlyLacksSdist())
            .toList());
  }

  /// One line for the releases that have no sdist, if there are several.
  Optional<String> formatMissingSdistSummary() {
    List<String> names =
        failures.stream()
            .filter(WheelsWithSameFindings::onlyLacksSdist)
            .map(group ->
                group.subject()
                    + group
                        .firstResult()
                        .publication()
                        .lastVersionWithSdist()
                        .map(version -> " (" + version + " had one)")
                        .orElse(""))
            .distinct()
            .toList();
    return Optional.of(
            names.size() + " releases have no source distribution: " + String.join(", ", names))
        .filter(_ -> names.size() > 1);
  }

  /// Whether its release has other wheels in the run, so that a report must name the file.
  boolean hasOtherWheelsInRelease(DistributionFileId wheel) {
    return !wheel.filename().isEmpty()
        && counts.byRelease().getOrDefault(wheel.displayName(), 0L) > 1;
  }

  /// A line for each verified release, with its repository and commit.
  List<String> formatVerifiedReleases() {
    return repositoryComparisons.stream()
        .filter(group -> group.decision().status() == PolicyDecisionStatus.PASSES)
        .map(group ->
            group.subject()
                + ": "
                + group
                    .repositoryResult()
                    .flatMap(GitRepositoryCheckResult::source)
                    .orElseThrow()
                    .describe())
        .distinct()
        .toList();
  }

  public List<Message> warnings() {
    return obsoleteAllowEntries.stream()
        .map(VerificationReport::formatObsoleteEntryWarning)
        .distinct()
        .toList();
  }

  private static Message formatObsoleteEntryWarning(ObsoleteAllowEntry obsoleteEntry) {
    String reason =
        switch (obsoleteEntry.reason()) {
          case OTHER_RESULT -> "the wheel has another result now";
          case OTHER_VERSION -> "your file lists another version";
          case REMOVED -> "the package is not in the lock file";
        };
    return Message.of(
            "the exception for %s (%s) no longer applies"
                .formatted(
                    obsoleteEntry.allowEntry().requirement(), obsoleteEntry.allowEntry().result()),
            Hint.of("remove it"))
        .withCause(reason);
  }

  /// What fails, with one report for each package, the worst first.
  public List<VerificationReport> splitFailuresByPackage() {
    return WheelsWithSameFindings.groupBy(
            failures.stream().flatMap(group -> group.wheels().stream()),
            wheel -> wheel.result().artifact().normalizedName())
        .map(wheels ->
            of(
                new VerificationRunResult(
                    wheels.stream().distinct().toList(), VerificationCoverage.NONE)))
        .toList();
  }

  /// Everything that is known of one link.
  ///
  /// @param referenceLabel what the published file was compared with
  record ComparisonDetail(
      String title,
      String filename,
      String referenceLabel,
      List<String> lines,
      List<VerificationFinding> findings) {}

  List<ComparisonDetail> details() {
    return Stream.concat(
            run.evaluatedWheels().stream()
                .map(this::describeWheelComparison)
                .filter(detail -> !detail.lines().isEmpty() || !detail.findings().isEmpty()),
            repositoryComparisons.stream().map(VerificationReport::describeRepositoryComparison))
        .toList();
  }

  private ComparisonDetail describeWheelComparison(WheelWithPolicyDecisions entry) {
    WheelVerificationResult wheel = entry.result();
    DistributionFileId file = wheel.artifact();
    List<String> lines = new ArrayList<>();
    wheel
        .publication()
        .publisher()
        .filter(publisher -> !publisher.name().isEmpty())
        .ifPresent(publisher ->
            lines.add("published by " + publisher + ", as the index says (not verified)"));
    wheel.votes().map(TrustedBuilderVotes::toString).ifPresent(lines::add);
    lines.addAll(wheel.wheelComparison().remarks());
    for (VerificationFinding note : wheel.notes()) {
      lines.add("note: " + FindingExcerptFormatter.formatHeadline(note));
      FindingExcerptFormatter.formatPreview(note, FindingPreviewLineSelector.MAX_LINES_IN_JSON)
          .forEach(previewLine -> lines.add("  " + previewLine));
    }
    String title =
        (hasOtherWheelsInRelease(file) ? file.filename() : file.displayName())
            + ": "
            + wheel.wheelComparison().label();
    String referenceLabel =
        wheel.wheelComparison() instanceof RebuildCheckResult ? "rebuilt" : "source";
    return new ComparisonDetail(
        title,
        file.filename(),
        referenceLabel,
        lines,
        entry.wheelDecision().remainingResult().findingsWithoutNotes());
  }

  private static ComparisonDetail describeRepositoryComparison(WheelsWithSameFindings release) {
    GitRepositoryCheckResult outcome = release.firstResult().repositoryCheck().orElseThrow();
    List<String> lines = new ArrayList<>(release.formatRepositoryAndCommit().stream().toList());
    outcome.problems().forEach(obstacle -> lines.add(obstacle.describe()));
    outcome.remarks().forEach(remark -> lines.add("note: " + remark));
    List<VerificationFinding> findings =
        outcome
            .withoutAccepted(
                release.decision().violations().acceptedFindings()::contains, _ -> false)
            .blockingFindings();
    return new ComparisonDetail(
        release.subject() + ": " + outcome.label(),
        release.formatFileNames(),
        "commit",
        lines,
        findings);
  }

  boolean passes() {
    return run.passes();
  }

  VerificationCoverage coverage() {
    return run.coverage();
  }
}
