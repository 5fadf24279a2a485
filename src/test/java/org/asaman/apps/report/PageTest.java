package org.asaman.apps.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.proof.compare.Influence;
import org.asaman.proof.model.Concern;
import org.asaman.proof.model.FileOrigin;
import org.asaman.proof.stress.Verdict;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/// What a browser makes of the page is the matter of `./check report`.
class PageTest {

  @Test
  void noTextCanEndTheElementThatHoldsTheData() {
    List<Verdict> verdicts =
        Stream.of(
                "</script><script>alert(1)</script>",
                "<!--<script>",
                "]]>&lt;&#x3c;",
                "%s%n\\u003c",
                "line\u2028line\u2029 \u202e\u0007\0",
                "\ud83d\ude00 \ud800")
            .map(ReportJsonTest::different)
            .toList();
    String json = ReportJson.verdicts("asaman 1.0.0", verdicts);
    Document page = Jsoup.parse(Page.of(json));
    String data = page.expectFirst("#data").data();
    assertThat(data).matches("[\\n -~&&[^<>&]]+");
    assertThat(JsonMapper.shared().readTree(data)).isEqualTo(JsonMapper.shared().readTree(json));
    assertThat(page.select("script")).hasSize(2);
  }

  @Test
  void theScriptKnowsEveryWordOfTheData() {
    String script = Jsoup.parse(Page.of("{}")).select("script").last().data();
    Stream<Object> words =
        Stream.of(
                Verdict.Result.values(),
                Influence.values(),
                FileOrigin.Kind.values(),
                org.asaman.proof.compare.Likeness.values(),
                org.asaman.proof.model.Result.values(),
                Stream.of(Concern.values()).filter(Concern::isGrave).toArray())
            .flatMap(Stream::of);
    assertThat(words)
        .allSatisfy(word -> assertThat(script).containsPattern("\n  \"?" + word + "\"?: "));
  }
}
