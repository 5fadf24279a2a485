package org.asaman.proof.policy;

import java.util.List;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.proof.model.VerificationStageResult;

/// What the [VerificationPolicy] says of one link.
///
/// @param remainingResult the link's outcome without the findings that the project allows or has
///   accepted
/// @param allowEntries those that allow the outcome or a part of it
public record VerificationPolicyDecision<O extends VerificationStageResult>(
    PolicyDecisionStatus status,
    O remainingResult,
    List<VerificationConfig.AllowEntry> allowEntries,
    ViolationsByAcceptance violations) {
  public boolean fails() {
    return status == PolicyDecisionStatus.FAILS || status == PolicyDecisionStatus.UNCONFIRMED;
  }
}
