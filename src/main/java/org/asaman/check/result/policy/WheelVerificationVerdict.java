package org.asaman.check.result.policy;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Hint;
import org.asaman.gate.Gate;
import org.asaman.gate.Outcome;
import org.asaman.gate.Reason;
import org.asaman.gate.Verdict;
import org.asaman.gate.WaiverKey;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// The verification result of a wheel, with the gate's verdicts on each comparison.
///
/// @param wheelDecision the verdicts on the comparison of the wheel with the sdist
/// @param repository the verdicts of `--repository`; empty if that check was not required or not
///   run
/// @param update the verdicts of the check of updates; empty if the release was not checked as one
public record WheelVerificationVerdict(
    WheelVerificationResult result,
    VerificationPolicyDecision<WheelToSdistComparisonResult> wheelDecision,
    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> repository,
    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> update) {
  public Stream<Verdict> verdicts() {
    return Stream.of(Optional.of(wheelDecision), repository, update)
        .flatMap(Optional::stream)
        .flatMap(decision -> decision.verdicts().stream());
  }

  public boolean fails() {
    return !Gate.passes(verdicts());
  }

  /// Returns true if the wheel fails for something that asaman saw, and not merely for an error.
  public boolean isStopped() {
    return verdicts().anyMatch(verdict -> verdict.outcome() == Outcome.STOPPED);
  }

  /// Returns the wait of a young release, if nothing else keeps the wheel from passing.
  public Optional<VerificationFindingDetail.Wait> findWait() {
    List<Verdict> failures = verdicts().filter(Verdict::fails).toList();
    return failures.stream()
        .filter(_ -> failures.stream().allMatch(failure -> failure.reason() == Reason.YOUNG))
        .flatMap(failure ->
            failure.observation().finding().flatMap(VerificationFinding::findWait).stream())
        .max(Comparator.comparing(VerificationFindingDetail.Wait::end));
  }

  /// Returns true if the wheel fails for a difference from its source, and not merely because it
  /// could not be compared.
  public boolean differs() {
    return !Gate.passes(verdicts().filter(verdict -> verdict.observation().has(Fact.DIFFERS)));
  }

  /// Returns true if the wheel fails, or would fail without the user's waivers.
  public boolean hasStops() {
    return verdicts().anyMatch(verdict -> verdict.unwaived().fails());
  }

  /// Returns the comparison with a commit that reports show: the first that fails, or else the
  /// first. An update without a stop needs only its row.
  public Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> repositoryDecision() {
    return Stream.concat(
            repository.stream(),
            update.stream().filter(decision -> decision.stops().findAny().isPresent()))
        .min(Comparator.comparing(decision -> !decision.fails()));
  }

  /// Returns the decisions that reports show.
  public Stream<VerificationPolicyDecision<?>> decisions() {
    return Stream.concat(Stream.of(wheelDecision), repositoryDecision().stream());
  }

  /// Returns the verdicts on the files and unread archives of the update. A file has one for each
  /// of its findings, and for each wheel that it was checked for.
  public Stream<Verdict> fileVerdicts() {
    return update.stream()
        .flatMap(decision -> decision.verdicts().stream())
        .filter(verdict -> !verdict.observation().archive().isEmpty());
  }

  /// Returns the worst of the [#fileVerdicts] on each file, worst first.
  public List<Verdict> updatedFiles() {
    Set<List<String>> seenFiles = new HashSet<>();
    return fileVerdicts()
        .sorted(Comparator.comparing(Verdict::outcome).thenComparing(Verdict::reason))
        .filter(verdict ->
            seenFiles.add(List.of(verdict.observation().archive(), verdict.observation().path())))
        .toList();
  }

  /// Returns the worst outcome of the check of updates.
  public Optional<Outcome> updateOutcome() {
    return update.stream()
        .flatMap(decision -> decision.verdicts().stream())
        .map(Verdict::outcome)
        .min(Comparator.naturalOrder());
  }

  /// Returns what stops the update without `--strict`, whether or not the user has waived it.
  public Optional<GitRepositoryCheckResult> updateStops() {
    return update.map(decision ->
        VerificationPolicyDecision.withStops(
            decision.remainingResult(),
            decision.verdicts().stream()
                .filter(verdict -> verdict.row().outcome().fails())
                .toList()));
  }

  /// Returns the single decision that reports show for this wheel. A failing decision takes
  /// precedence.
  public VerificationPolicyDecision<?> overallDecision() {
    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> repositoryDecision =
        repositoryDecision();
    return repositoryDecision.isPresent()
            && !wheelDecision.fails()
            && (fails() || wheelDecision.status() == PolicyDecisionStatus.PASSES)
        ? repositoryDecision.get()
        : wheelDecision;
  }

  /// Returns a hint with the `allow` entry that would let this wheel pass with the result `label`.
  public Hint suggestAllowEntry(VerificationResultLabel label, PackageSettingsFile settingsFile) {
    Map<String, String> entry =
        Map.of(
            "package",
            result.displayName().replace(" ", "=="),
            "result",
            label.toString(),
            "reason",
            "WHY");
    return settingsFile.verifyHint("to let it pass unverified", "allow", List.of(entry));
  }

  /// Returns each accepted stop of this wheel, paired with the matching entry in the file of
  /// accepted findings.
  public Stream<Map.Entry<WaiverKey, AcceptedFinding>> accepted() {
    return decisions().flatMap(decision -> decision.accepted().entrySet().stream());
  }
}
