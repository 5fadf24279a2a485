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

/// Creates sample verification results and reports for tests, using the default
/// [VerificationPolicy].
final class VerificationReportFixture {
  static final VerificationPolicy DEFAULT_POLICY =
      VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE);

  private VerificationReportFixture() {}

  static WheelVerificationResult createMismatchResult(
      String name, List<VerificationFinding> findings) {
    List<VerificationFinding> sortedFindings =
        findings.stream().sorted(VerificationFinding.WORST_FIRST).toList();
    return WheelVerificationResult.of(
        new DistributionFileId(name, "1", "", ""),
        WheelToSdistStageResult.of(
            WheelMatchLevel.DIFFERS,
            ResultAndFindingFormatter.summarizeWorstFinding(sortedFindings),
            List.of(),
            List.of(),
            sortedFindings));
  }

  static VerificationReport createReport(List<WheelVerificationResult> wheels) {
    return VerificationReport.of(DEFAULT_POLICY.evaluate(wheels, VerificationCoverage.NONE));
  }
}
