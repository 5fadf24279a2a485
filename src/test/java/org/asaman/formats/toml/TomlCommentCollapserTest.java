package org.asaman.formats.toml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.tomlj.Toml;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlVersion;

final class TomlCommentCollapserTest {
  private static final String COMMENT_BLOCK = "# comment\n".repeat(20);

  @Test
  void reportsOriginalLineNumbers() {
    TomlTableReader root =
        TomlTableReader.parse(
            "file",
            COMMENT_BLOCK + "[a]\n" + COMMENT_BLOCK + "  b = [\n" + COMMENT_BLOCK + " 1]\n");
    assertThat(root.table("a").line()).isEqualTo(21);
    assertThatThrownBy(() -> root.table("a").string("b")).hasMessageStartingWith("file:42:3:");
    assertThatThrownBy(() -> root.table("a").strings("b")).hasMessageStartingWith("file:63:2:");
  }

  @Test
  void errorMessagesUseLineNumbersOfOriginalFile() {
    assertThatThrownBy(() ->
            TomlTableReader.parse("file", COMMENT_BLOCK + "a = 1\n" + COMMENT_BLOCK + "a = 2\n"))
        .hasMessageStartingWith("file:42:1: a previously defined at line 21, column 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'''", "\"\"\""})
  void preservesCommentLikeLinesInMultilineStrings(String quotes) {
    String text =
        "a = " + quotes + "\n" + COMMENT_BLOCK + "# " + quotes + "\n" + COMMENT_BLOCK + "b = 'c'\n";
    assertThat(TomlTableReader.parse("file", text).toStringMap().values())
        .containsExactly(COMMENT_BLOCK + "# ", "c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"#\0", "#\177", "#\ra = 1", "\f", "#\ud800"})
  void rejectsIllegalCharacterInLongCommentBlock(String line) {
    assertThatThrownBy(
            () -> TomlTableReader.parse("file", COMMENT_BLOCK + line + "\n" + COMMENT_BLOCK))
        .hasMessageStartingWith("file:21:");
  }

  @Test
  void internalCommentPlaceholdersDoNotLeakIntoWrittenToml() {
    String text =
        TomlTableReader.parse("", "a = [\n" + COMMENT_BLOCK + "1]").toToml(Set.of("a"), Set.of());
    assertThat(TomlCommentCollapser.findPlaceholders(text)).isEmpty();
    assertThat(TomlTableReader.parse("", text).numbers("a")).containsExactly(1L);
  }

  @Test
  void collapsingCommentsDoesNotChangeParseResult() {
    List<String> lines =
        List.of("k@ = '''", "k@ = \"\"\"", "k@ = [", "]", "k@ = {", "}", "[k@]", "k@ = 1", "1,");
    List<String> fillers = List.of("", " \t", "\r", "#", " # é\r", "# '''", "# \"\"\"", "#\\");
    long firstSeed = RandomSeed.VALUE;
    for (long seed = firstSeed; seed < firstSeed + Integer.getInteger("cases", 500); seed++) {
      Random random = new Random(seed);
      StringBuilder builder = new StringBuilder();
      for (int i = 0; i < 3; i++) {
        builder.append(lines.get(random.nextInt(lines.size())).replace("@", "" + i)).append('\n');
        builder.append(
            random
                .ints(random.nextInt(14), 0, fillers.size())
                .mapToObj(index -> fillers.get(index) + "\n")
                .collect(Collectors.joining()));
      }
      String text = builder.toString();
      TomlCommentCollapser collapser = TomlCommentCollapser.forReading(text);
      TomlParseResult expected = Toml.parse(text, TomlVersion.V1_1_0);
      TomlParseResult actual = Toml.parse(collapser.text(), TomlVersion.V1_1_0);

      assertThat(collapser.expand(collapser.text())).as("seed %d", seed).isEqualTo(text);
      assertThat(actual.toJson()).as("seed %d", seed).isEqualTo(expected.toJson());
      assertThat(
              actual.errors().stream()
                  .limit(1)
                  .map(e -> collapser.originalLine(e.position().line())))
          .as("seed %d", seed)
          .isEqualTo(expected.errors().stream().limit(1).map(e -> e.position().line()).toList());
    }
  }
}
