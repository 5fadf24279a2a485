package org.asaman.proof.result.policy;

import java.util.List;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.WheelVerificationResult;

/// The results of all wheels in a verification run, each with the policy's pass or fail decisions.
public record VerificationRunResult(
    List<WheelVerificationVerdict> evaluatedWheels, VerificationScope coverage) {
  /// Returns true if no wheel fails the policy, which means exit code 0.
  public boolean passes() {
    return evaluatedWheels.stream().noneMatch(WheelVerificationVerdict::fails);
  }

  public List<WheelVerificationResult> results() {
    return evaluatedWheels.stream().map(WheelVerificationVerdict::result).toList();
  }

  /// Returns the entries of the `allow` setting that waived a failure in this run, without
  /// duplicates.
  public List<VerificationConfig.AllowEntry> usedAllowEntries() {
    return evaluatedWheels.stream()
        .flatMap(WheelVerificationVerdict::decisions)
        .flatMap(decision -> decision.allowEntries().stream())
        .distinct()
        .toList();
  }
}
