package org.asaman.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DiffPreviewSelector;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.UnreviewedFile;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.ObsoleteAllowlistEntry;
import org.asaman.check.result.policy.PolicyDecisionStatus;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.Verdict;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail.Wait;
import org.asaman.gate.facts.VerificationResultCause;

/// The content of a verification report, shared by the text, Markdown, SARIF, JSON and HTML
/// formats.
///
/// @param summaryHints the hints to print below the summary
/// @param settingsFile the project's settings file, such as `pyproject.toml`
/// @param failures the failing wheels and repository comparisons, most severe first. Differences
///   come before what could not be checked
/// @param repositoryComparisons the results of comparing releases with their git repositories, most
///   severe first
/// @param updates a row for each update that was checked, worst first
public record VerificationReport(
    VerificationRunResult run,
    VerificationResultCounts counts,
    List<String> summaryLines,
    List<Hint> summaryHints,
    PackageSettingsFile settingsFile,
    List<WheelsWithSameFindings> failures,
    List<WheelsWithSameFindings> repositoryComparisons,
    List<ObsoleteAllowlistEntry> obsoleteAllowEntries,
    VerifyCommandLine command,
    List<UpdateRow> updates) {
  public static VerificationReport of(VerificationRunResult run) {
    return of(run, List.of(), PackageSettingsFile.DEFAULT, VerifyCommandLine.PLAIN);
  }

  public static VerificationReport of(
      VerificationRunResult run,
      List<ObsoleteAllowlistEntry> obsoleteAllowEntries,
      PackageSettingsFile settingsFile,
      VerifyCommandLine command) {
    List<WheelsWithSameFindings> repositoryComparisons =
        WheelsWithSameFindings.groupByRepositoryResult(run.evaluatedWheels());
    List<WheelsWithSameFindings> failures =
        Stream.concat(
                WheelsWithSameFindings.groupFailingWheels(run.evaluatedWheels()),
                repositoryComparisons.stream().filter(group -> group.decision().fails()))
            .sorted(WheelsWithSameFindings.WORST_FIRST)
            .toList();
    VerificationResultCounts counts = VerificationResultCounts.of(run);
    VerificationSummaryFormatter summary =
        VerificationSummaryFormatter.summarize(run, counts, repositoryComparisons, command);
    return new VerificationReport(
        run,
        counts,
        List.copyOf(summary.outputLines()),
        List.copyOf(summary.outputHints()),
        settingsFile,
        failures,
        repositoryComparisons,
        obsoleteAllowEntries,
        command,
        UpdateRow.listAll(run, failures));
  }

  /// Creates the report of `asaman review`.
  public static VerificationReport ofReview(
      VerificationRunResult run, PackageSettingsFile settingsFile, VerifyCommandLine command) {
    VerificationReport report = of(run, List.of(), settingsFile, command);
    List<UpdateRow> updates = report.updates;
    List<String> summaryLines = new ArrayList<>();
    if (updates.isEmpty() && run.passes() && run.coverage().unreviewedFiles().isEmpty()) {
      summaryLines.add(
          "no updates since " + run.coverage().loosenedSettings().orElseThrow().reference());
    }
    PackageChangeFormatter.formatRemovals(run.coverage().changes()).ifPresent(summaryLines::add);
    summaryLines.addAll(
        VerificationSummaryFormatter.formatUnreviewedFiles("not reviewed", run.coverage()));
    summaryLines.addAll(VerificationSummaryFormatter.formatLoosenedSettings(run.coverage()));
    List<Hint> hints =
        run.coverage().unreviewedFiles().stream()
                .anyMatch(file -> file.reason() == UnreviewedFile.Reason.UNREADABLE)
            ? List.of(
                Hint.of("if nothing installs an unreadable file, pass only the files to review"))
            : List.of();
    return new VerificationReport(
        run,
        report.counts,
        List.copyOf(summaryLines),
        hints,
        settingsFile,
        report.failures,
        report.repositoryComparisons,
        List.of(),
        command,
        updates);
  }

  /// Returns a hint with the `asaman diff` command for the most serious update that has a diff.
  public Optional<Hint> diffHint() {
    return updates.stream()
        .flatMap(row -> row.diffHint(command.diffOptions()).stream())
        .findFirst();
  }

  /// Finds the update for which [#diffHint] suggests `asaman diff`, and returns the result of its
  /// first wheel. The caller uses that to find the project that contains the update.
  public Optional<WheelVerificationResult> findUpdateToDiff() {
    return updates.stream()
        .filter(row -> row.diffHint(List.of()).isPresent())
        .findFirst()
        .map(UpdateRow::firstResult);
  }

  /// Whether to print the `asaman diff` hint. A review that passes should print at most five lines
  /// besides its table, so it omits the hint if it also has a summary.
  boolean hasRoomForHint() {
    return !isReview() || !passes() || summaryLines.isEmpty();
  }

  /// Returns a `read FILE` line for each wheel or sdist that a review read. Shown only with `-v`.
  List<String> listReadFiles() {
    return run.results().stream()
        .filter(result -> result.isScreened() || result.hasCause(VerificationResultCause.NO_WHEEL))
        .map(result ->
            result.isScreened()
                ? "read " + result.artifact().filename()
                : "read the source distribution that an installer would build of "
                    + result.artifact().name())
        .distinct()
        .sorted()
        .toList();
  }

  List<Hint> listHintsOfStops() {
    return Stream.concat(
            updates.stream()
                .flatMap(row -> row.stops().stream())
                .flatMap(stop -> hintsFor(stop).stream()),
            suggestOlderReleases())
        .distinct()
        .toList();
  }

  /// Returns one hint for each lock with releases that wait.
  private Stream<Hint> suggestOlderReleases() {
    Function<UpdateRow, Wait> waitOf = row -> row.findWait().orElseThrow();
    return WheelsWithSameFindings.groupBy(
            updates.stream().filter(row -> row.findWait().flatMap(Wait::older).isPresent()),
            waitOf.andThen(Wait::lock))
        .map(rows -> {
          Wait first = waitOf.apply(rows.getFirst());
          List<Release> older =
              rows.stream()
                  .map(row ->
                      new Release(
                          ProjectName.of(row.name()), waitOf.apply(row).older().orElseThrow()))
                  .toList();
          return PackageManager.of(first.lock())
              .lockAdapter()
              .lockOlderHint(first.lock(), older, first.cooldown());
        });
  }

  public boolean isReview() {
    return command.subcommand() == VerifyCommandLine.Subcommand.REVIEW;
  }

  /// Returns the hints that tell the user how to fix this failure.
  List<Hint> hintsFor(WheelsWithSameFindings group) {
    return group.message().hints().isEmpty() && !group.canBeAccepted()
        ? VerificationFixSuggester.findRequiredFix(group, this)
            .map(Message::hints)
            .orElse(List.of())
        : group.message().hints();
  }

  /// Returns the report's summary lines, followed by one line for each hint to the user.
  public List<String> summaryWithHints() {
    return Stream.concat(summaryLines.stream(), summaryHints.stream().map(Hint::oneLine)).toList();
  }

  /// Returns the failures to print outside the table of updates. Wheels of one release that have
  /// the same result are merged into one entry.
  List<WheelsWithSameFindings> mergeFailuresByRelease() {
    // Omit the releases without an sdist if a single summary line already lists them.
    boolean hasMissingSdistSummary = formatMissingSdistSummary().isPresent();
    return WheelsWithSameFindings.mergeByRelease(
        failures.stream()
            .filter(group -> !UpdateRow.isInRow(group))
            .filter(group -> !hasMissingSdistSummary || !group.onlyLacksSdist())
            .toList());
  }

  /// Returns a line such as `2 releases have no source distribution: a 1.0, b 2.0`. Returns empty
  /// for fewer than two releases, which need no summary.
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

  /// Returns true if the report covers another wheel with the same package name and version.
  boolean hasOtherWheelsInRelease(DistributionFileId wheel) {
    // A report must then show the file name to tell the wheels apart.
    return !wheel.filename().isEmpty()
        && counts.byRelease().getOrDefault(wheel.displayName(), 0L) > 1;
  }

  /// Returns one line for each release that matches its git repository, naming the repository and
  /// commit.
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

  private static Message formatObsoleteEntryWarning(ObsoleteAllowlistEntry obsoleteEntry) {
    String reason =
        switch (obsoleteEntry.reason()) {
          case OTHER_RESULT -> "the wheel has a different result now";
          case OTHER_VERSION -> "your lock or requirements file lists another version";
          case REMOVED -> "the package is not in the lock file";
        };
    return Message.of(
            "the `allow` entry for %s (%s) no longer applies"
                .formatted(
                    obsoleteEntry.allowEntry().requirement(), obsoleteEntry.allowEntry().result()),
            Hint.of("remove it from the `verify` table of your asaman settings"))
        .withCause(reason);
  }

  /// Returns a separate report for each failing package, most severe first.
  public List<VerificationReport> splitFailuresByPackage() {
    return WheelsWithSameFindings.groupBy(
            failures.stream().flatMap(group -> group.wheels().stream()),
            wheel -> wheel.result().artifact().normalizedName())
        .map(wheels ->
            of(
                new VerificationRunResult(
                    wheels.stream().distinct().toList(), VerificationScope.NONE)))
        .toList();
  }

  /// A section of the `--verbose` report that shows how one wheel or sdist differs from its source.
  record ComparisonDetail(
      String title,
      String filename,
      DiffSideLabels diffLabels,
      List<String> introLines,
      List<VerificationFinding> findings) {}

  List<ComparisonDetail> describeComparisons() {
    return Stream.concat(
            run.evaluatedWheels().stream()
                .map(this::describeWheelComparison)
                .filter(detail -> !detail.introLines().isEmpty() || !detail.findings().isEmpty()),
            repositoryComparisons.stream().map(VerificationReport::describeRepositoryComparison))
        .toList();
  }

  private ComparisonDetail describeWheelComparison(WheelVerificationVerdict entry) {
    WheelVerificationResult wheel = entry.result();
    DistributionFileId file = wheel.artifact();
    List<String> lines = new ArrayList<>();
    wheel
        .publication()
        .publisher()
        .filter(publisher -> !publisher.name().isEmpty())
        .ifPresent(publisher ->
            lines.add("published by " + publisher + ", as the index says (not verified)"));
    wheel.builderResults().map(TrustedBuilderResults::toString).ifPresent(lines::add);
    lines.addAll(wheel.wheelComparison().remarks());
    for (VerificationFinding note : wheel.minorFindings()) {
      lines.add("note: " + VerificationFindingFormatter.formatHeadline(note));
      VerificationFindingFormatter.formatPreview(
              note, DiffSideLabels.forWheel(wheel), DiffPreviewSelector.MAX_LINES_IN_JSON)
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
        DiffSideLabels.forWheel(wheel).withReference(referenceLabel),
        lines,
        entry.wheelDecision().remainingResult().majorFindings());
  }

  private static ComparisonDetail describeRepositoryComparison(WheelsWithSameFindings group) {
    GitRepositoryCheckResult outcome =
        group.firstResult().repositoryCheck().or(group::repositoryResult).orElseThrow();
    List<String> lines = new ArrayList<>(group.formatRepositoryAndCommit().stream().toList());
    outcome.problems().forEach(problem -> lines.add(problem.describe()));
    outcome.remarks().forEach(remark -> lines.add("note: " + remark));
    Set<VerificationFinding> accepted =
        group.decision().accepted().keySet().stream()
            .flatMap(key -> key.finding().stream())
            .collect(Collectors.toSet());
    List<VerificationFinding> findings =
        outcome.blockingFindings().stream().filter(finding -> !accepted.contains(finding)).toList();
    return new ComparisonDetail(
        group.subject() + ": " + outcome.label(),
        group.formatFileNames(),
        group.diffLabels().withReference("commit"),
        lines,
        findings);
  }

  boolean hasInputError() {
    return run.inputVerdicts().anyMatch(Verdict::fails);
  }

  boolean passes() {
    return run.passes();
  }

  VerificationScope coverage() {
    return run.coverage();
  }
}
