package org.asaman.formats.toml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
class TomlTableReaderTest {
  private static final int REPETITIONS = 20_000;

  private static String repeat(int count, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining());
  }

  /// Each template expands to a large document. The part between the `|` characters is repeated
  /// many times, and `@` is a counter. For example, `|k@,|` becomes `k0,k1,k2,...`.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "|# rule @\n|",
        "|\n|",
        "|  # rule @\r\n\t\r\n|",
        "a = [|# rule\n|1]",
        "a = [1|\n|]",
        "a = { b = 1,|\n|}",
        "|k@ = 1\n|",
        "|a.b.k@ = 1\n|",
        "|[k@]\n|",
        "|[[a]]\n|",
        "a = [|@, # rule\n|]",
        "a = {|k@ = 1,|}",
        "a = '''|# rule\n|'''"
      })
  void parsesLargeRepetitiveDocumentsWithinTimeout(String template) {
    List<String> parts = List.of(template.split("\\|", -1));
    String repeatedText = repeat(REPETITIONS, i -> parts.get(1).replace("@", Integer.toString(i)));
    String text = parts.getFirst() + repeatedText + parts.getLast() + "\n[last]\nkey = 'value'";

    TomlTableReader root = TomlTableReader.parse("file", text);

    assertThat(root.keys()).endsWith("last");
    assertThat(root.flatten().get(List.of("last", "key"))).isEqualTo("value");
    assertThat(root.table("last").line()).isEqualTo(text.lines().count() - 1);
  }

  @Test
  void parsesKeysWithCollidingHashCodes() {
    String text =
        repeat(1 << 17, i -> repeat(17, bit -> (i >> bit) % 2 == 0 ? "Aa" : "BB") + "=1\n");
    assertThat(TomlTableReader.parse("file", text).flatten().size()).isEqualTo(1 << 17);
  }

  @Test
  void refusesTooManyKeys() {
    String text = "a=1\n".repeat(1_000_000);
    assertThatThrownBy(() -> TomlTableReader.parse("file", text))
        .hasMessageContaining("more than 200000 lines");
    assertThat(TomlTableReader.parseLeniently("file", text).keys()).isEmpty();
  }

  @Test
  void reportsFirstOfManySyntaxErrors() {
    assertThatThrownBy(() -> TomlTableReader.parse("file", "a = 1\n" + "b = [\n".repeat(190_000)))
        .hasMessageStartingWith("file:2:6: Unexpected end of line");
  }

  static List<String> invalidLines() {
    return List.of("a = 1 1\n", "a = [\n", "a = {\n", "[a\n", "a = \"\n");
  }

  @ParameterizedTest
  @MethodSource("invalidLines")
  void lenientParsingSkipsManySyntaxErrors(String line) {
    assertSkipsRepeatedLine(line, REPETITIONS);
  }

  @Tag("heavy")
  @ParameterizedTest
  @MethodSource("invalidLines")
  void lenientParsingSkipsAsManySyntaxErrorsAsAFileMayHaveLines(String line) {
    assertSkipsRepeatedLine(line, 199_000);
  }

  @Test
  void lenientParsingSkipsAsManyUnclosedArraysAsAFileMayHaveLines() {
    assertSkipsRepeatedLine("a = [\n", 199_000);
  }

  private static void assertSkipsRepeatedLine(String line, int count) {
    String text = "first = 1\n" + line.repeat(count) + "[last]\nkey = 'value'";

    TomlTableReader root = TomlTableReader.parseLeniently("file", text);
    assertThat(root.keys()).containsExactly("first", "last");
    assertThat(root.table("last").string("key")).isEqualTo("value");
  }

  @Test
  void lenientParsingKeepsKeysAfterUnclosedArrayInLongText() {
    String text =
        "[[targets]]\nfiles = [\n"
            + "    { name = 'a' },\n".repeat(1000)
            + "[targets.toolchain]\nspec = 'python=3.12'\n";
    TomlTableReader target =
        TomlTableReader.parseLeniently("file", text).tables("targets").getFirst();
    assertThat(target.table("toolchain").string("spec")).isEqualTo("python=3.12");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[", "[\n", "{a=\n", "{\na="})
  void rejectsDeepNesting(String opener) {
    assertThatThrownBy(() -> TomlTableReader.parse("file", "a = " + opener.repeat(190_000)))
        .isInstanceOf(AsamanException.class);
  }

  @Test
  void reportsUnclosedBraceAsInvalidToml() {
    assertThatThrownBy(() ->
            TomlTableReader.parse(
                "asaman.toml", "allow = [{ a = 1,]\n[next]\n", Hint.of("mend it")))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("asaman.toml: is not TOML");
  }

  @Test
  void serializesOnlySelectedKeys() {
    TomlTableReader table =
        TomlTableReader.parse(
            "config.toml",
            """
            [build]
            rustc-wrapper = "anything"

            [source.crates-io]
            replace-with = "mirror"

            [source.mirror]
            registry = "sparse+https://mirror.invalid/\\"x\\"/"

            [source.mirror.more]
            token = "secret"

            [net]
            retry = 5
            offline = false
            """);

    TomlTableReader filteredTable =
        TomlTableReader.parse(
            "again", table.toToml(Set.of("source", "net", "http"), Set.of("token")));

    assertThat(filteredTable.keys()).containsExactlyInAnyOrder("source", "net");
    assertThat(filteredTable.table("source").table("mirror").string("registry"))
        .isEqualTo("sparse+https://mirror.invalid/\"x\"/");
    assertThat(filteredTable.table("source").table("mirror").table("more").keys()).isEmpty();
    assertThat(filteredTable.table("net").optionalNumber("retry")).hasValue(5);
  }
}
