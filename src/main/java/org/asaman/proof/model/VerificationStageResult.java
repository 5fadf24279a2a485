package org.asaman.proof.model;

import java.util.List;
import org.asaman.formats.config.VerificationResultLabel;

/// What the check of one link found. Whether that is good enough is for the policy to say.
public sealed interface VerificationStageResult
    permits WheelToSdistStageResult, SdistToCommitStageResult {
  VerificationResultLabel label();

  /// What to look at, in one line.
  String summary();

  /// The worst first, with the notes.
  List<VerificationFinding> findings();

  default List<VerificationFinding> notes() {
    return findings().stream().filter(VerificationFinding::isNote).toList();
  }

  default List<VerificationFinding> findingsWithoutNotes() {
    return findings().stream().filter(finding -> !finding.isNote()).toList();
  }
}
