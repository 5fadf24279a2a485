package org.asaman.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

final class VerificationSummaryTest {
  private static String formatSummaryLine(String requiredLevel, WheelMatchLevel... matchLevels) {
    List<WheelVerificationResult> wheels =
        Stream.of(matchLevels)
            .map(matchLevel ->
                WheelVerificationResult.of(
                    new DistributionFileId("a", "1", "a-1-py3-none-any.whl", "hash"),
                    WheelToSdistComparisonResult.of(matchLevel, "")))
            .toList();
    return VerificationReport.of(
            new VerificationPolicy(WheelMatchLevel.parse(requiredLevel), VerificationConfig.NONE)
                .evaluate(wheels, VerificationScope.NONE))
        .summaryWithHints()
        .getFirst();
  }

  @Test
  void reportsSuccessOnlyWhenEveryWheelPasses() {
    assertThat(formatSummaryLine("compiled", WheelMatchLevel.EQUIVALENT))
        .isEqualTo("1 of 1 wheel passes verification: 1 equivalent");
    assertThat(formatSummaryLine("compiled", WheelMatchLevel.MATCH, WheelMatchLevel.REPACKED))
        .isEqualTo("2 of 2 wheels pass verification: 1 matches, 1 repacked");
    assertThat(formatSummaryLine("match", WheelMatchLevel.EQUIVALENT))
        .isEqualTo("0 of 1 wheel matches its source distribution; 1 equivalent");
    assertThat(formatSummaryLine("compiled", WheelMatchLevel.REPACKED, WheelMatchLevel.DIFFERS))
        .doesNotContain("pass");
  }

  @Test
  void reportsSameWheelCountInEveryFormat(@TempDir Path tempDir) {
    VerificationReport report =
        VerificationReportFixture.createReport(
            List.of(
                VerificationReportFixture.createMismatchResult(
                    "a", List.of(VerificationFinding.of(FindingType.ADDED_FILE, "a.py"))),
                new VerificationErrorClassification(VerificationResultCause.NO_WHEEL, false)
                    .toVerificationResult(Release.parse("b==1")),
                WheelVerificationResult.unknown(
                    new DistributionFileId("c", "1", "c-1.tar.gz", ""), "is missing"),
                WheelVerificationResult.of(
                    DistributionFileId.ofName(".venv"),
                    WheelToSdistComparisonResult.of(WheelMatchLevel.DIFFERS, "has strays"))));
    List<String> textLines = VerificationReportFixture.formatText(report, false).lines().toList();
    String json = VerificationJsonFormatter.format("asaman 1", report);
    assertThat(
            List.of(
                textLines.getFirst(),
                json,
                VerificationMarkdownFormatter.format(report),
                VerificationSarifFormatter.format("asaman 1", report, tempDir)))
        .allSatisfy(output ->
            assertThat(output).contains("0 of 1 wheel matches its source distribution; 1 differs"));
    assertThat(JsonMapper.shared().readTree(json).get("counts"))
        .hasToString("{\"wheels\":1,\"failing\":1,\"screened\":0,\"results\":{\"differs\":1}}");
  }
}
