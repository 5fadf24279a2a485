package org.asaman.apps.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.verify.Policy;
import org.junit.jupiter.api.Test;

final class VerifySummaryTest {
  private static String total(String required, Result... results) {
    List<VerificationResult> wheels =
        Stream.of(results)
            .map(result ->
                VerificationResult.of(
                    new Artifact("a", "1", "a-1-py3-none-any.whl", "hash"),
                    new RebuildOutcome(result, "", false, List.of(), List.of(), List.of())))
            .toList();
    List<String> lines = new ArrayList<>();
    new VerifySummary(
            Policy.of(Optional.of(required), VerifyConfig.NONE).decide(wheels, Coverage.NONE),
            lines::add)
        .print();
    return lines.getFirst();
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
}
