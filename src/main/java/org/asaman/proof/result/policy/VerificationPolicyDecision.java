package org.asaman.proof.result.policy;

import java.util.List;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.proof.result.VerificationCheckResult;

/// The verdict of the [VerificationPolicy] on one comparison (wheel with sdist, or sdist with
/// commit).
///
/// @param remainingResult the comparison result without the allowed and accepted findings
/// @param allowEntries the allow entries that permit all or part of the result
public record VerificationPolicyDecision<O extends VerificationCheckResult>(
    PolicyDecisionStatus status,
    O remainingResult,
    List<VerificationConfig.AllowEntry> allowEntries,
    WheelPolicyViolations violations) {
  public boolean fails() {
    return status == PolicyDecisionStatus.FAILS || status == PolicyDecisionStatus.UNCONFIRMED;
  }
}
