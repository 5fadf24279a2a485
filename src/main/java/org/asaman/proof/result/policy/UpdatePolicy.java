package org.asaman.proof.result.policy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.UpdateCheckResult;
import org.asaman.proof.result.UpdateOutcome;
import org.asaman.proof.result.UpdateReason;
import org.asaman.proof.result.UpdatedFile;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.WheelVerificationResult;

/// Decides whether a dependency update passes, given the findings that the user has accepted or
/// allowed. Used by [VerificationPolicy].
final class UpdatePolicy {
  private final VerificationPolicy policy;
  private final WheelVerificationResult wheel;
  private final Release release;
  private final UpdateCheckResult update;

  UpdatePolicy(
      VerificationPolicy policy,
      WheelVerificationResult wheel,
      Release release,
      UpdateCheckResult update) {
    // A file that the user accepted when a wheel was compared with its sdist is also accepted when
    // the update is compared with its Git commit.
    List<AcceptedFinding> entries = new ArrayList<>(policy.config().acceptedFindings());
    policy.config().acceptedFindings().stream()
        .filter(entry ->
            entry.check().appliesTo(AcceptedFinding.Check.QUICK)
                && !(entry.subject() instanceof AcceptedFinding.Cause))
        .map(entry ->
            new AcceptedFinding(
                entry.name(),
                AcceptedFinding.Check.REPOSITORY,
                entry.subject(),
                entry.seenIn(),
                entry.reason()))
        .forEach(entries::add);
    this.policy = policy.withAcceptedFindings(entries);
    this.wheel = wheel;
    this.release = release;
    this.update = update;
  }

  /// Returns the pass or fail decision on the findings that block the update, which depends on
  /// whether the user has waived them all. Returns empty if no finding blocks the update.
  Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> evaluate() {
    // Nobody has reviewed a file that is accepted only by a path pattern. If there is such a file,
    // and the previous release had an attestation but this one has none, the user must also accept
    // the missing attestation.
    List<VerificationFinding> lostAttestation =
        update.lostAttestation().stream()
            .filter(finding -> !update.changes().findings().contains(finding))
            .filter(_ -> applyDecisions().anyMatch(file -> file.reason() == UpdateReason.PATTERN))
            .toList();
    return update
        .findBlockingChanges(policy.strictness())
        .map(changes ->
            policy.evaluateRepositoryCheck(
                wheel,
                release,
                changes.withAddedFindings(lostAttestation),
                changes.isUnreachable(),
                update.lockedRelease()));
  }

  /// Returns the final verdict on each file, worst first.
  ///
  /// @param decision the result of [#evaluate]
  List<UpdatedFile> decideFiles(
      Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> decision) {
    // If the update passes although a file is still `STOPPED`, the user has waived the whole
    // release. Such a file is reported as `ACCEPTED` if the user accepted the release, and as
    // `PATTERN` (unchecked) if an `allow` entry waived it.
    boolean passes = decision.stream().noneMatch(VerificationPolicyDecision::fails);
    boolean isReleaseAccepted =
        policy.config().acceptedFindings().stream()
            .anyMatch(entry ->
                entry.name().equals(release.name())
                    && update.lockedRelease().filter(entry.subject()::equals).isPresent());
    return UpdatedFile.keepWorst(
        applyDecisions()
            .map(file ->
                isReleaseAccepted
                        && passes
                        && (file.outcome() == UpdateOutcome.STOPPED || file.reason().isGenerated())
                    ? file.withReason(UpdateReason.ACCEPTED)
                    : file)
            .map(file ->
                passes && file.outcome() == UpdateOutcome.STOPPED
                    ? file.withReason(UpdateReason.PATTERN)
                    : file));
  }

  private Stream<UpdatedFile> applyDecisions() {
    GitRepositoryCheckResult findings =
        update
            .changes()
            .withProblems(List.of())
            .withFindings(
                update.files().stream().flatMap(file -> file.finding().stream()).toList());
    Map<VerificationFinding, AcceptedFinding> entries = new HashMap<>();
    WheelPolicyViolations.partition(
            wheel,
            VerificationPolicyViolation.findRepositoryViolations(findings, wheel.artifact()),
            policy.config().acceptedFindings())
        .acceptedViolations()
        .forEach((violation, entry) -> entries.put(violation.finding().orElseThrow(), entry));
    return update.files().stream()
        .map(file ->
            file.finding()
                .flatMap(finding -> findReason(finding, Optional.ofNullable(entries.get(finding))))
                .map(file::withReason)
                .orElse(file));
  }

  private Optional<UpdateReason> findReason(
      VerificationFinding finding, Optional<AcceptedFinding> entry) {
    if (entry.isPresent()) {
      return Optional.of(
          entry.get().subject() instanceof AcceptedFinding.Paths
              ? UpdateReason.PATTERN
              : UpdateReason.ACCEPTED);
    }
    return policy.config().allow().stream()
        .filter(allowed ->
            allowed.name().equals(release.name())
                && VerificationPolicy.allowsFinding(allowed, finding))
        .findAny()
        .map(_ -> UpdateReason.PATTERN);
  }
}
