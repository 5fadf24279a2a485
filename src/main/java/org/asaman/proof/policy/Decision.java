package org.asaman.proof.policy;

import java.util.List;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.proof.model.LinkOutcome;

/// What the [Policy] says of one link.
///
/// @param open the link's outcome without the findings that the project allows or has accepted
/// @param exceptions those that allow the outcome or a part of it
public record Decision<O extends LinkOutcome>(
    Ruling ruling, O open, List<VerificationConfig.AllowEntry> exceptions, Review review) {
  public boolean fails() {
    return ruling == Ruling.FAILS || ruling == Ruling.UNCONFIRMED;
  }
}
