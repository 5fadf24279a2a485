package org.asaman.proof.policy;

import java.util.List;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.WheelVerificationResult;

/// The results of a run with the policy's decisions.
public record VerificationRunResult(
    List<WheelWithPolicyDecisions> evaluatedWheels, VerificationCoverage coverage) {
  /// Whether the exit code is 0.
  public boolean passes() {
    return evaluatedWheels.stream().noneMatch(WheelWithPolicyDecisions::fails);
  }

  public List<WheelVerificationResult> results() {
    return evaluatedWheels.stream().map(WheelWithPolicyDecisions::result).toList();
  }

  /// The exceptions that allow a result, each once.
  public List<VerificationConfig.AllowEntry> usedAllowEntries() {
    return evaluatedWheels.stream()
        .flatMap(WheelWithPolicyDecisions::decisions)
        .flatMap(decision -> decision.allowEntries().stream())
        .distinct()
        .toList();
  }
}
