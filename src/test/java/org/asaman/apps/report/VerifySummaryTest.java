package org.asaman.apps.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.policy.Policy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

final class VerifySummaryTest {
  private static String total(String required, Result... results) {
    List<VerificationResult> wheels =
        Stream.of(results)
            .map(result ->
                VerificationResult.of(
                    new Artifact("a", "1", "a-1-py3-none-any.whl", "hash"),
                    WheelOutcome.of(result, "")))
            .toList();
    return Report.of(
            new Policy(Result.of(required), VerificationConfig.NONE).decide(wheels, Coverage.NONE))
        .summary()
        .getFirst();
  }

  @Test
  void saysThatWeakerResultsPassOnlyIfAllDo() {
    assertThat(total("compiled", Result.EQUIVALENT))
        .isEqualTo("1 of 1 wheel passes the comparison with a rebuild: 1 equivalent");
    assertThat(total("compiled", Result.MATCH, Result.REPACKED))
        .isEqualTo("2 of 2 wheels pass the comparison with a rebuild: 1 matches, 1 repacked");
    assertThat(total("match", Result.EQUIVALENT))
        .isEqualTo("0 of 1 wheel matches its source distribution; 1 equivalent");
    assertThat(total("compiled", Result.REPACKED, Result.DIFFERS)).doesNotContain("pass");
  }

  @Test
  void allFormatsCountTheSameWheels(@TempDir Path folder) {
    Report report =
        Reports.of(
            List.of(
                Reports.differing("a", List.of(Finding.of(Rule.ADDED_FILE, "a.py"))),
                new Failure(Cause.NO_WHEEL, false).resultOf(Release.parse("b==1"), List.of()),
                VerificationResult.unknown(new Artifact("c", "1", "c-1.tar.gz", ""), "is missing"),
                VerificationResult.of(
                    Artifact.named(".venv"), WheelOutcome.of(Result.DIFFERS, "has strays"))));
    List<String> text = new ArrayList<>();
    new VerifyText(text::add, false, false).print(report);
    String json = VerifyJson.of("asaman 1", report);
    assertThat(
            List.of(
                text.getFirst(),
                json,
                VerifyMarkdown.of(report),
                VerifySarif.of("asaman 1", report, folder)))
        .allSatisfy(output ->
            assertThat(output).contains("0 of 1 wheel matches its source distribution; 1 differs"));
    assertThat(JsonMapper.shared().readTree(json).get("counts"))
        .hasToString("{\"wheels\":1,\"failing\":1,\"screened\":0,\"results\":{\"differs\":1}}");
  }
}
