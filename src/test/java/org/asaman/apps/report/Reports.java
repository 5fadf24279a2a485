package org.asaman.apps.report;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.policy.Policy;

/// Results and reports for tests, decided by the default policy.
final class Reports {
  static final Policy POLICY = Policy.of(Optional.empty(), VerificationConfig.NONE);

  private Reports() {}

  static VerificationResult differing(String name, List<Finding> findings) {
    List<Finding> sorted = findings.stream().sorted(Finding.WORST_FIRST).toList();
    return VerificationResult.of(
        new Artifact(name, "1", "", ""),
        WheelOutcome.of(Result.DIFFERS, ResultText.worst(sorted), List.of(), List.of(), sorted));
  }

  static Report of(List<VerificationResult> wheels) {
    return Report.of(POLICY.decide(wheels, Coverage.NONE));
  }
}
