package org.asaman.proof.model;

import java.util.List;
import org.asaman.formats.config.VerificationResultLabel;

/// What the check of one link found. Whether that is good enough is for the policy to say.
public sealed interface LinkOutcome permits WheelOutcome, SourceOutcome {
  VerificationResultLabel word();

  /// What to look at, in one line.
  String summary();

  /// The worst first, with the notes.
  List<Finding> findings();

  default List<Finding> notes() {
    return findings().stream().filter(Finding::isNote).toList();
  }

  default List<Finding> withoutNotes() {
    return findings().stream().filter(one -> !one.isNote()).toList();
  }
}
