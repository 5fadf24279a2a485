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
/// @param source empty if that link is not required, or was not run
public record WheelWithPolicyDecisions(
    WheelVerificationResult result,
    VerificationPolicyDecision<WheelToSdistStageResult> wheel,
    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> source) {
  public Stream<VerificationPolicyDecision<?>> decisions() {
    return Stream.concat(Stream.of(wheel), source.stream());
  }

  public boolean fails() {
    return decisions().anyMatch(VerificationPolicyDecision::fails);
  }

  /// The decision that a report names for the wheel as a whole.
  public VerificationPolicyDecision<?> overall() {
    return source.isPresent()
            && !wheel.fails()
            && (fails() || wheel.ruling() == PolicyDecisionStatus.PASSES)
        ? source.get()
        : wheel;
  }

  /// What is accepted at either link, and by which entry.
  public Stream<Map.Entry<PolicyViolation, AcceptedFinding>> accepted() {
    return decisions().flatMap(one -> one.review().accepted().entrySet().stream());
  }
}
