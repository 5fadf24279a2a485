package org.asaman.check.result.policy;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.gate.Gate;
import org.asaman.gate.Reason;
import org.asaman.gate.Table;
import org.asaman.gate.Verdict;
import org.asaman.gate.Waiver;
import org.asaman.gate.WaiverKey;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.VerificationCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// The gate's verdicts on one comparison: a wheel with its sdist, or a release with its commit.
///
/// @param remainingResult the result of the comparison, without the differences that the user has
///   waived
public record VerificationPolicyDecision<O extends VerificationCheckResult>(
    O remainingResult, List<Verdict> verdicts) {
  static VerificationPolicyDecision<WheelToSdistComparisonResult> ofWheel(
      WheelToSdistComparisonResult comparison, List<Verdict> verdicts) {
    Set<VerificationFinding> waived =
        verdicts.stream()
            .filter(Predicate.not(isShown(verdicts)))
            .filter(verdict -> verdict.waiver().isPresent())
            .flatMap(verdict -> verdict.observation().finding().stream())
            .collect(Collectors.toSet());
    return new VerificationPolicyDecision<>(
        waived.isEmpty()
            ? comparison
            : comparison.withFindings(
                comparison.findings().stream()
                    .filter(finding -> !waived.contains(finding))
                    .toList()),
        verdicts);
  }

  static VerificationPolicyDecision<GitRepositoryCheckResult> ofCommit(
      GitRepositoryCheckResult comparison, List<Verdict> verdicts) {
    return new VerificationPolicyDecision<>(
        withStops(comparison, verdicts.stream().filter(isShown(verdicts)).toList()), verdicts);
  }

  /// Selects the stops that a report shows: those that fail, or if none does, those that only an
  /// `allow` entry for the whole result lets pass.
  private static Predicate<Verdict> isShown(List<Verdict> verdicts) {
    return Gate.passes(verdicts.stream())
        ? verdict ->
            verdict.waiver().filter(waiver -> waiver.scope() instanceof Waiver.Result).isPresent()
        : Verdict::fails;
  }

  /// Returns the comparison with only the problems and findings of `stops`, and its minor findings.
  static GitRepositoryCheckResult withStops(
      GitRepositoryCheckResult comparison, List<Verdict> stops) {
    // A file has several verdicts if several wheels have it, or if it is also a compiler's input.
    Set<List<?>> seenFiles = new HashSet<>();
    return comparison
        .withProblems(
            stops.stream()
                .flatMap(stop -> stop.observation().problem().stream())
                .distinct()
                .toList())
        .withFindings(comparison.minorFindings())
        .withAddedFindings(
            stops.stream()
                .flatMap(stop -> stop.observation().finding().stream())
                .map(VerificationFinding::escalateMinor)
                .filter(finding ->
                    seenFiles.add(List.of(finding.type(), finding.path(), finding.fingerprint())))
                .toList());
  }

  public boolean fails() {
    return !Gate.passes(verdicts.stream());
  }

  /// Returns the verdicts that fail, or that would fail without the user's waivers.
  Stream<Verdict> stops() {
    return verdicts.stream().filter(verdict -> verdict.unwaived().fails());
  }

  public PolicyDecisionStatus status() {
    if (fails()) {
      return verdicts.stream()
              .filter(Verdict::fails)
              .allMatch(verdict -> verdict.observation().has(Fact.LACKS_QUORUM))
          ? PolicyDecisionStatus.UNCONFIRMED
          : PolicyDecisionStatus.FAILS;
    }
    if (stops().findAny().isPresent()) {
      return allowEntries().isEmpty()
          ? PolicyDecisionStatus.ACCEPTED
          : PolicyDecisionStatus.ALLOWED;
    }
    return verdicts.stream().anyMatch(verdict -> verdict.reason() == Reason.NOT_COUNTED)
        ? PolicyDecisionStatus.NOT_COUNTED
        : PolicyDecisionStatus.PASSES;
  }

  /// Returns the entries of the `allow` setting that waived a stop.
  public List<VerificationConfig.AllowEntry> allowEntries() {
    return stops()
        .flatMap(verdict -> verdict.waiver().flatMap(Waiver::allowed).stream())
        .distinct()
        .toList();
  }

  /// Returns each stop that the user has accepted, with its entry in `asaman-accepted.toml`.
  public Map<WaiverKey, AcceptedFinding> accepted() {
    Map<WaiverKey, AcceptedFinding> entries = new LinkedHashMap<>();
    stops()
        .forEach(verdict ->
            verdict
                .waiver()
                .flatMap(Waiver::accepted)
                .ifPresent(entry -> entries.put(verdict.key().orElseThrow(), entry)));
    return entries;
  }

  /// Returns true if a stop remains that only an entry of the `allow` setting can waive.
  public boolean needsAllowEntry() {
    return verdicts.stream()
        .anyMatch(
            verdict -> verdict.fails() && verdict.row().waivedBy() == Table.WaivedBy.ALLOW_ENTRY);
  }

  /// Returns the stops that `--accept` offers. It offers none beside a failure that it cannot
  /// accept, because the findings may then be incomplete.
  ///
  /// While the comparison with the commit is postponed, it offers each stop alone. An entry for the
  /// whole release would also cover what that comparison finds later.
  public List<WaiverKey> acceptable() {
    List<Verdict> failures = verdicts.stream().filter(Verdict::fails).toList();
    boolean isPostponed =
        verdicts.stream().anyMatch(verdict -> verdict.observation().has(Fact.CHECK_IS_POSTPONED));
    return failures.stream().allMatch(Verdict::canBeAccepted)
        ? failures.stream()
            .map(verdict -> verdict.key().orElseThrow())
            .map(key -> isPostponed ? key.withoutRelease() : key)
            .distinct()
            .toList()
        : List.of();
  }
}
