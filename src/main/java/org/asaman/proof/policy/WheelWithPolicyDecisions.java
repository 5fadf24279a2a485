package org.asaman.proof.policy;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;

/// One result with the decision on each of its links.
///
/// @param repositoryDecision empty if that link is not required, or was not run
public record WheelWithPolicyDecisions(
    WheelVerificationResult result,
    VerificationPolicyDecision<WheelToSdistStageResult> wheelDecision,
    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> repositoryDecision) {
  public Stream<VerificationPolicyDecision<?>> decisions() {
    return Stream.concat(Stream.of(wheelDecision), repositoryDecision.stream());
  }

  public boolean fails() {
    return decisions().anyMatch(VerificationPolicyDecision::fails);
  }

  /// The decision that a report names for the wheel as a whole.
  public VerificationPolicyDecision<?> overallDecision() {
    return repositoryDecision.isPresent()
            && !wheelDecision.fails()
            && (fails() || wheelDecision.status() == PolicyDecisionStatus.PASSES)
        ? repositoryDecision.get()
        : wheelDecision;
  }

  /// What is accepted at either link, and by which entry.
  public Stream<Map.Entry<PolicyViolation, AcceptedFinding>> acceptedViolations() {
    return decisions()
        .flatMap(decision -> decision.violations().acceptedViolations().entrySet().stream());
  }
}
