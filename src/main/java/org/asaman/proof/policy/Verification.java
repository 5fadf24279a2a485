package org.asaman.proof.policy;

import java.util.List;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.VerificationResult;

/// The results of a run with the policy's decisions.
public record Verification(List<DecidedWheel> entries, Coverage coverage) {
  /// Whether the exit code is 0.
  public boolean passes() {
    return entries.stream().noneMatch(DecidedWheel::fails);
  }

  public List<VerificationResult> results() {
    return entries.stream().map(DecidedWheel::result).toList();
  }

  /// The exceptions that allow a result, each once.
  public List<VerificationConfig.AllowEntry> exceptions() {
    return entries.stream()
        .flatMap(DecidedWheel::decisions)
        .flatMap(one -> one.exceptions().stream())
        .distinct()
        .toList();
  }
}
