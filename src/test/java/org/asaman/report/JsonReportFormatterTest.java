package org.asaman.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.compare.diff.BuildDifferenceCause;
import org.asaman.check.compare.diff.BuildInputDifference;
import org.asaman.formats.problem.Problem;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.rebuild.reproducibility.BuildConditionVariation;
import org.asaman.rebuild.reproducibility.NondeterminismFinding;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class JsonReportFormatterTest {

  @Test
  void includesSchemaAndProgramVersion() {
    JsonNode document = formatAndParse(createNonReproducibleResult("six"));
    assertThat(document.propertyNames()).containsExactly("schema", "program", "wheels");
    assertThat(document.path("schema").asString()).isEqualTo("asaman/stress/1");
    assertThat(document.path("program").asString()).isEqualTo("asaman 1.0.0");
    assertThat(document.path("wheels").size()).isEqualTo(1);
  }

  @Test
  void explainsWhyWheelIsNotReproducible() {
    JsonNode wheel = formatAndParse(createNonReproducibleResult("six")).path("wheels").path(0);
    assertThat(wheel.propertyNames())
        .containsExactly(
            "name",
            "version",
            "filename",
            "sha256",
            "verdict",
            "rebuilds",
            "causes",
            "naked-tried",
            "naked",
            "notes",
            "seconds");
    assertThat(wheel.path("verdict").asString()).isEqualTo("different");
    assertThat(wheel.path("seconds").asDouble()).isEqualTo(143.2);
    assertThat(wheel.path("rebuilds").path(0).propertyNames())
        .containsExactly("variation", "sha256");
    JsonNode cause = wheel.path("causes").path(0);
    assertThat(cause.propertyNames())
        .containsExactly("cause", "variations", "members", "detail", "hint", "differences");
    assertThat(cause.path("cause").asString()).isEqualTo("hash-seed");
    JsonNode difference = cause.path("differences").path(0);
    assertThat(difference.propertyNames())
        .containsExactly("member", "kind", "place", "left", "right", "lines");
    assertThat(difference.path("kind").asString()).isEqualTo("text");
    assertThat(wheel.path("naked")).isEqualTo(wheel.path("causes"));
  }

  @Test
  void includesBuildErrorForUnbuildableWheel() {
    WheelReproducibilityResult result =
        new WheelReproducibilityResult(
            "orjson",
            "3.10.5",
            "",
            "",
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.of(new Problem.Usage("error: can't find Rust compiler")),
            Duration.ZERO);
    JsonNode wheel = formatAndParse(result).path("wheels").path(0);
    assertThat(wheel.path("problem").path(0).asString()).contains("can't find Rust compiler");
    for (String fieldName : List.of("rebuilds", "causes", "naked", "notes")) {
      assertThat(wheel.path(fieldName).isArray()).isTrue();
      assertThat(wheel.path(fieldName).isEmpty()).isTrue();
    }
  }

  private static JsonNode formatAndParse(WheelReproducibilityResult result) {
    String text = JsonReportFormatter.formatReproducibilityReport("asaman 1.0.0", List.of(result));
    assertThat(text).endsWith("}\n");
    return JsonMapper.shared().readTree(text);
  }

  /// Returns a result for a non-reproducible wheel, with every string field set to `text`.
  static WheelReproducibilityResult createNonReproducibleResult(String text) {
    ArchiveDifference difference =
        new ArchiveDifference(text, ArchiveDifference.Kind.TEXT, text, text, text, List.of(text));
    List<NondeterminismFinding> findings =
        List.of(
            new NondeterminismFinding(
                BuildDifferenceCause.HASH_SEED,
                Set.of(BuildConditionVariation.HASH_SEED),
                List.of(new BuildInputDifference(BuildDifferenceCause.SOURCE, text, text, text)),
                List.of(difference)));
    return new WheelReproducibilityResult(
        text,
        text,
        text,
        text,
        List.of(new WheelReproducibilityResult.RebuildSummary(text, text)),
        findings,
        Optional.of(findings),
        List.of(text),
        Optional.empty(),
        Optional.empty(),
        Duration.ofMillis(143_200));
  }
}
