package org.asaman.apps.report;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.VerificationPolicy;

/// Results and reports for tests, decided by the default policy.
final class VerificationReportFixture {
  static final VerificationPolicy POLICY =
      VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE);

  private VerificationReportFixture() {}

  static WheelVerificationResult differing(String name, List<VerificationFinding> findings) {
    List<VerificationFinding> sorted =
        findings.stream().sorted(VerificationFinding.WORST_FIRST).toList();
    return WheelVerificationResult.of(
        new DistributionFileId(name, "1", "", ""),
        WheelToSdistStageResult.of(
            WheelMatchLevel.DIFFERS,
            ResultAndFindingFormatter.worst(sorted),
            List.of(),
            List.of(),
            sorted));
  }

  static VerificationReport of(List<WheelVerificationResult> wheels) {
    return VerificationReport.of(POLICY.decide(wheels, VerificationCoverage.NONE));
  }
}
