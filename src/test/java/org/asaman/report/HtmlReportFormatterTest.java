package org.asaman.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.check.compare.diff.BuildDifferenceCause;
import org.asaman.gate.facts.FindingCategory;
import org.asaman.gate.facts.WheelFileOrigin;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/// Tests the markup and embedded data of the HTML report. The `./check report` script separately
/// tests rendering in a browser.
class HtmlReportFormatterTest {

  @Test
  void escapesClosingScriptTagInEmbeddedJson() {
    List<WheelReproducibilityResult> results =
        Stream.of(
                "</script><script>alert(1)</script>",
                "<!--<script>",
                "]]>&lt;&#x3c;",
                "%s%n\\u003c",
                "line\u2028line\u2029 \u202e\u0007\0",
                "\ud83d\ude00 \ud800")
            .map(JsonReportFormatterTest::createNonReproducibleResult)
            .toList();
    String json = JsonReportFormatter.formatReproducibilityReport("asaman 1.0.0", results);
    Document page = Jsoup.parse(HtmlReportFormatter.render(json));
    String data = page.expectFirst("#data").data();
    assertThat(data).matches("[\\n -~&&[^<>&]]+");
    assertThat(JsonMapper.shared().readTree(data)).isEqualTo(JsonMapper.shared().readTree(json));
    assertThat(page.select("script")).hasSize(2);
  }

  @Test
  void hasDisplayLabelForEveryEnumValueInReport() {
    String script = Jsoup.parse(HtmlReportFormatter.render("{}")).select("script").last().data();
    Stream<Object> enumValues =
        Stream.of(
                WheelReproducibilityResult.Verdict.values(),
                BuildDifferenceCause.values(),
                WheelFileOrigin.Kind.values(),
                org.asaman.check.compare.diff.ArchiveSimilarityLevel.values(),
                org.asaman.gate.facts.WheelMatchLevel.values(),
                Stream.of(FindingCategory.values()).filter(FindingCategory::isSevere).toArray())
            .flatMap(Stream::of);
    assertThat(enumValues)
        .allSatisfy(
            enumValue -> assertThat(script).containsPattern("\n  \"?" + enumValue + "\"?: "));
  }
}
