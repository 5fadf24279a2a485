package org.asaman.formats.toml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.tomlj.Toml;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlVersion;

final class TomlCommentCollapserTest {
  private static final String RUN = "# comment\n".repeat(20);

  @Test
  void aPlaceCountsTheLinesOfEveryRunAboveIt() {
    TomlTableReader root = TomlTableReader.parse("file", RUN + "[a]\n" + RUN + "  b = [\n" + RUN + " 1]\n", "");
    assertThat(root.table("a").line()).isEqualTo(21);
    assertThatThrownBy(() -> root.table("a").text("b")).hasMessageStartingWith("file:42:3:");
    assertThatThrownBy(() -> root.table("a").texts("b")).hasMessageStartingWith("file:63:2:");
  }

  @Test
  void soDoesAPlaceInsideAMessage() {
    assertThatThrownBy(() -> TomlTableReader.parse("file", RUN + "a = 1\n" + RUN + "a = 2\n", ""))
        .hasMessageStartingWith("file:42:1: a previously defined at line 21, column 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'''", "\"\"\""})
  void aStringMayLookLikeComments(String quotes) {
    String text = "a = " + quotes + "\n" + RUN + "# " + quotes + "\n" + RUN + "b = 'c'\n";
    assertThat(TomlTableReader.parse("file", text, "").pairs().values()).containsExactly(RUN + "# ", "c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"#\0", "#\177", "#\ra = 1", "\f", "#\ud800"})
  void aCharacterThatIsNotAllowedIsRefusedInsideARun(String line) {
    assertThatThrownBy(() -> TomlTableReader.parse("file", RUN + line + "\n" + RUN, ""))
        .hasMessageStartingWith("file:21:");
  }

  @Test
  void theTextOfSomeKeysHoldsNoPlaceholder() {
    String text = TomlTableReader.parse("", "a = [\n" + RUN + "1]", "").textOf(Set.of("a"), Set.of());
    assertThat(TomlCommentCollapser.placeholders(text)).isEmpty();
    assertThat(TomlTableReader.parse("", text, "").numbers("a")).containsExactly(1L);
  }

  @Test
  void foldingChangesNoValueAndNoError() {
    List<String> lines =
        List.of("k@ = '''", "k@ = \"\"\"", "k@ = [", "]", "k@ = {", "}", "[k@]", "k@ = 1", "1,");
    List<String> fillers = List.of("", " \t", "\r", "#", " # é\r", "# '''", "# \"\"\"", "#\\");
    long first = Long.getLong("seed", 1);
    for (long seed = first; seed < first + Integer.getInteger("cases", 500); seed++) {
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
      TomlCommentCollapser folded = TomlCommentCollapser.forReading(text);
      TomlParseResult expected = Toml.parse(text, TomlVersion.V1_1_0);
      TomlParseResult actual = Toml.parse(folded.text(), TomlVersion.V1_1_0);

      assertThat(folded.unfold(folded.text())).as("seed %d", seed).isEqualTo(text);
      assertThat(actual.toJson()).as("seed %d", seed).isEqualTo(expected.toJson());
      assertThat(
              actual.errors().stream().limit(1).map(e -> folded.originalLine(e.position().line())))
          .as("seed %d", seed)
          .isEqualTo(expected.errors().stream().limit(1).map(e -> e.position().line()).toList());
    }
  }
}
