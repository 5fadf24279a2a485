package org.asaman.apps.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationErrorClassification;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.VerificationPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

final class VerificationSummaryTest {
  private static String total(String required, WheelMatchLevel... results) {
    List<WheelVerificationResult> wheels =
        Stream.of(results)
            .map(result ->
                WheelVerificationResult.of(
                    new DistributionFileId("a", "1", "a-1-py3-none-any.whl", "hash"),
                    WheelToSdistStageResult.of(result, "")))
            .toList();
    return VerificationReport.of(
            new VerificationPolicy(WheelMatchLevel.of(required), VerificationConfig.NONE)
                .decide(wheels, VerificationCoverage.NONE))
        .summary()
        .getFirst();
  }

  @Test
  void saysThatWeakerResultsPassOnlyIfAllDo() {
    assertThat(total("compiled", WheelMatchLevel.EQUIVALENT))
        .isEqualTo("1 of 1 wheel passes the comparison with a rebuild: 1 equivalent");
    assertThat(total("compiled", WheelMatchLevel.MATCH, WheelMatchLevel.REPACKED))
        .isEqualTo("2 of 2 wheels pass the comparison with a rebuild: 1 matches, 1 repacked");
    assertThat(total("match", WheelMatchLevel.EQUIVALENT))
        .isEqualTo("0 of 1 wheel matches its source distribution; 1 equivalent");
    assertThat(total("compiled", WheelMatchLevel.REPACKED, WheelMatchLevel.DIFFERS))
        .doesNotContain("pass");
  }

  @Test
  void allFormatsCountTheSameWheels(@TempDir Path folder) {
    VerificationReport report =
        VerificationReportFixture.of(
            List.of(
                VerificationReportFixture.differing(
                    "a", List.of(VerificationFinding.of(FindingType.ADDED_FILE, "a.py"))),
                new VerificationErrorClassification(MismatchOrFailureCause.NO_WHEEL, false)
                    .resultOf(Release.parse("b==1"), List.of()),
                WheelVerificationResult.unknown(
                    new DistributionFileId("c", "1", "c-1.tar.gz", ""), "is missing"),
                WheelVerificationResult.of(
                    DistributionFileId.named(".venv"),
                    WheelToSdistStageResult.of(WheelMatchLevel.DIFFERS, "has strays"))));
    List<String> text = new ArrayList<>();
    new VerificationTextFormatter(text::add, false, false).print(report);
    String json = VerificationJsonFormatter.of("asaman 1", report);
    assertThat(
            List.of(
                text.getFirst(),
                json,
                VerificationMarkdownFormatter.of(report),
                VerificationSarifFormatter.of("asaman 1", report, folder)))
        .allSatisfy(output ->
            assertThat(output).contains("0 of 1 wheel matches its source distribution; 1 differs"));
    assertThat(JsonMapper.shared().readTree(json).get("counts"))
        .hasToString("{\"wheels\":1,\"failing\":1,\"screened\":0,\"results\":{\"differs\":1}}");
  }
}
