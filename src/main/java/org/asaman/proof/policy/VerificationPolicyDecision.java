package org.asaman.proof.policy;

import java.util.List;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.proof.model.VerificationStageResult;

/// What the [VerificationPolicy] says of one link.
///
/// @param open the link's outcome without the findings that the project allows or has accepted
/// @param exceptions those that allow the outcome or a part of it
public record VerificationPolicyDecision<O extends VerificationStageResult>(
    PolicyDecisionStatus ruling,
    O open,
    List<VerificationConfig.AllowEntry> exceptions,
    OpenAndAcceptedViolations review) {
  public boolean fails() {
    return ruling == PolicyDecisionStatus.FAILS || ruling == PolicyDecisionStatus.UNCONFIRMED;
  }
}
