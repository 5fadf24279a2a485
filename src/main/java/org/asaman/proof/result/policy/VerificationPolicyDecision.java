package org.asaman.proof.result.policy;

import java.util.List;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.proof.result.VerificationCheckResult;

/// The pass or fail decision for one comparison (wheel with sdist, or sdist with commit).
///
/// @param remainingResult the comparison result without the differences that the user has waived
/// @param allowEntries the entries of the `allow` setting that waived a failure
public record VerificationPolicyDecision<O extends VerificationCheckResult>(
    PolicyDecisionStatus status,
    O remainingResult,
    List<VerificationConfig.AllowEntry> allowEntries,
    WheelPolicyViolations violations) {
  public boolean fails() {
    return status == PolicyDecisionStatus.FAILS || status == PolicyDecisionStatus.UNCONFIRMED;
  }
}
