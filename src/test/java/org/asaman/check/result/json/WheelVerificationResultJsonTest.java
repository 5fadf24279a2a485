package org.asaman.check.result.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingCategory;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.junit.jupiter.api.Test;

class WheelVerificationResultJsonTest {
  @Test
  void roundTripsErrorHintsThroughCacheJson() {
    WheelVerificationResult result =
        WheelVerificationResult.unknown(
            DistributionFileId.ofName("tool"),
            Message.of(
                    "failed",
                    Hint.of("wait"),
                    Hint.command("run", "uv"),
                    Hint.snippet("add", List.of("a = 1")))
                .withCause("why"));
    assertThat(
            WheelVerificationResultJson.deserialize(
                WheelVerificationResultJson.serializeForCache(result)))
        .isEqualTo(result);
    assertThat(WheelVerificationResultJson.serialize(result))
        .contains("failed: why; wait; run `uv`; add: a = 1")
        .doesNotContain("explanation");
  }

  @Test
  void preservesFindingMessageWhenReadingLegacyJson() {
    WheelVerificationResult legacyResult =
        WheelVerificationResultJson.deserialize(
            """
            {"name": "tool", "version": "1.0", "filename": "", "sha256": "", "result": "differs", "summary": "s",
             "times-copied": false, "published": null, "recipe": null, "causes": ["version-file"], "detail": [],
             "members": [{"member": "a.py", "concern": "less", "grave": false, "what": "as it was worded",
                          "differences": [{"kind": "text", "place": "line 1", "hosted": "", "made": "x", "lines": ["+x"]}]}],
             "backend": "", "tries": 0, "seconds": 0}
            """);
    VerificationFinding finding = legacyResult.wheelComparison().findings().getFirst();
    assertThat(VerificationMessageFormatter.describeFinding(finding)).isEqualTo("as it was worded");
    assertThat(finding.category()).isEqualTo(FindingCategory.LESS);
    assertThat(
            WheelVerificationResultJson.deserialize(
                WheelVerificationResultJson.serialize(legacyResult)))
        .isEqualTo(legacyResult);
  }

  @Test
  void keepsSummaryOfCachedResultWhoseExplanationHasAnOlderFormat() {
    WheelVerificationResult result =
        WheelVerificationResult.unknown(DistributionFileId.ofName("tool"), "failed: a, b");
    String json =
        WheelVerificationResultJson.serialize(result)
            .replaceFirst("\\{", "{\"explanation\": \"cause a%2C+b\",");
    assertThat(WheelVerificationResultJson.deserialize(json)).isEqualTo(result);
  }
}
