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
/// @param repositories a group for each comparison with a repository, the worst first
public record VerificationReport(
    VerificationRunResult run,
    VerificationResultCounts counts,
    List<String> summary,
    List<WheelsWithSameFindings> failures,
    List<WheelsWithSameFindings> repositories,
    List<ObsoleteAllowEntry> stale) {
  public static VerificationReport of(VerificationRunResult run) {
    return of(run, List.of());
  }

  public static VerificationReport of(VerificationRunResult run, List<ObsoleteAllowEntry> stale) {
    List<WheelsWithSameFindings> repositories =
        WheelsWithSameFindings.ofRepositories(run.entries());
    List<WheelsWithSameFindings> failures =
        Stream.concat(
                WheelsWithSameFindings.ofFailingWheels(run.entries()),
                repositories.stream().filter(group -> group.decision().fails()))
            .sorted(WheelsWithSameFindings.WORST_FIRST)
            .toList();
    VerificationResultCounts counts = VerificationResultCounts.of(run);
    return new VerificationReport(
        run,
        counts,
        VerificationSummaryFormatter.of(run, counts, repositories),
        failures,
        repositories,
        stale);
  }

  /// The failures as people read them: one for each release, but for those of [#withoutSdist].
  List<WheelsWithSameFindings> blocks() {
    boolean listed = withoutSdist().isPresent();
    return WheelsWithSameFindings.byRelease(
        failures.stream().filter(group -> !listed || !group.onlyLacksSdist()).toList());
  }

  /// One line for the releases that have no sdist, if there are several.
  Optional<String> withoutSdist() {
    List<String> names =
        failures.stream()
            .filter(WheelsWithSameFindings::onlyLacksSdist)
            .map(group ->
                group.subject()
                    + group
                        .first()
                        .publication()
                        .earlierSdist()
                        .map(version -> " (" + version + " had one)")
                        .orElse(""))
            .distinct()
            .toList();
    return Optional.of(
            names.size() + " releases have no source distribution: " + String.join(", ", names))
        .filter(_ -> names.size() > 1);
  }

  /// Whether its release has other wheels in the run, so that a report must name the file.
  boolean hasSiblings(DistributionFileId wheel) {
    return !wheel.filename().isEmpty() && counts.byRelease().getOrDefault(wheel.subject(), 0L) > 1;
  }

  /// A line for each verified release, with its repository and commit.
  List<String> verified() {
    return repositories.stream()
        .filter(group -> group.decision().ruling() == PolicyDecisionStatus.PASSES)
        .map(group ->
            group.subject()
                + ": "
                + group
                    .repository()
                    .flatMap(GitRepositoryCheckResult::source)
                    .orElseThrow()
                    .sentence())
        .distinct()
        .toList();
  }

  public List<Message> warnings() {
    return stale.stream().map(VerificationReport::warning).distinct().toList();
  }

  private static Message warning(ObsoleteAllowEntry stale) {
    String why =
        switch (stale.why()) {
          case OTHER_RESULT -> "the wheel has another result now";
          case OTHER_VERSION -> "your file lists another version";
          case REMOVED -> "the package is not in the lock file";
        };
    return Message.of(
            "the exception for %s (%s) no longer applies"
                .formatted(stale.exception().requirement(), stale.exception().result()),
            Hint.of("remove it"))
        .withCause(why);
  }

  /// What fails, with one report for each package, the worst first.
  public List<VerificationReport> byPackage() {
    return WheelsWithSameFindings.alike(
            failures.stream().flatMap(group -> group.wheels().stream()),
            wheel -> wheel.result().artifact().project())
        .map(wheels ->
            of(
                new VerificationRunResult(
                    wheels.stream().distinct().toList(), VerificationCoverage.NONE)))
        .toList();
  }

  /// Everything that is known of one link.
  ///
  /// @param expected what the published file was compared with
  record Detail(
      String title,
      String filename,
      String expected,
      List<String> lines,
      List<VerificationFinding> findings) {}

  List<Detail> details() {
    return Stream.concat(
            run.entries().stream()
                .map(this::detail)
                .filter(one -> !one.lines().isEmpty() || !one.findings().isEmpty()),
            repositories.stream().map(VerificationReport::detail))
        .toList();
  }

  private Detail detail(WheelWithPolicyDecisions decided) {
    WheelVerificationResult wheel = decided.result();
    DistributionFileId file = wheel.artifact();
    List<String> lines = new ArrayList<>();
    wheel
        .publication()
        .publisher()
        .filter(publisher -> !publisher.name().isEmpty())
        .ifPresent(
            name -> lines.add("published by " + name + ", as the index says (not verified)"));
    wheel.votes().map(TrustedBuilderVotes::toString).ifPresent(lines::add);
    lines.addAll(wheel.outcome().remarks());
    for (VerificationFinding note : wheel.notes()) {
      lines.add("note: " + FindingExcerptFormatter.headline(note));
      FindingExcerptFormatter.preview(note, FindingPreviewLineSelector.STORED)
          .forEach(code -> lines.add("  " + code));
    }
    String title =
        (hasSiblings(file) ? file.filename() : file.subject()) + ": " + wheel.outcome().word();
    String expected = wheel.outcome() instanceof RebuildCheckResult ? "rebuilt" : "source";
    return new Detail(
        title, file.filename(), expected, lines, decided.wheel().open().withoutNotes());
  }

  private static Detail detail(WheelsWithSameFindings release) {
    GitRepositoryCheckResult outcome = release.first().repository().orElseThrow();
    List<String> lines = new ArrayList<>(release.source().stream().toList());
    outcome.obstacles().forEach(one -> lines.add(one.sentence()));
    outcome.remarks().forEach(remark -> lines.add("note: " + remark));
    List<VerificationFinding> files =
        outcome
            .without(release.decision().review().acceptedFindings()::contains, _ -> false)
            .files();
    return new Detail(
        release.subject() + ": " + outcome.word(), release.names(), "commit", lines, files);
  }

  boolean passes() {
    return run.passes();
  }

  VerificationCoverage coverage() {
    return run.coverage();
  }
}
