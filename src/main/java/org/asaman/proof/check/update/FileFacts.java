package org.asaman.proof.check.update;

import java.util.Optional;
import java.util.Set;
import org.asaman.proof.result.UpdateOutcome;
import org.asaman.proof.result.UpdateReason;
import org.asaman.proof.result.UpdatedFile;
import org.asaman.proof.result.VerificationFinding;

/// The facts collected about one file of an update. The components other than `facts` mean the same
/// as in [UpdatedFile].
record FileFacts(
    String archive,
    String path,
    Set<Fact> facts,
    Optional<String> rule,
    Optional<VerificationFinding> finding) {

  static FileFacts ofArchive(String archive, Fact fact) {
    return new FileFacts(archive, "", Set.of(fact), Optional.empty(), Optional.empty());
  }

  UpdateReason reason() {
    return VerdictTable.decide(facts);
  }

  /// Returns the file's verdict. If the file passes, its finding is dropped.
  UpdatedFile decide() {
    UpdateReason reason = reason();
    return new UpdatedFile(
        archive,
        path,
        reason,
        rule.filter(_ -> reason == UpdateReason.RULE),
        finding.filter(_ -> reason.outcome() != UpdateOutcome.PASSED));
  }
}
