package org.asaman.formats.toml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
class TomlTableReaderTest {
  private static final int MANY = 20_000;

  private static String repeated(int count, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining());
  }

  /// The part between the bars is repeated, with its number in place of `@`.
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
  void readsALongRun(String shape) {
    List<String> parts = List.of(shape.split("\\|", -1));
    String run = repeated(MANY, i -> parts.get(1).replace("@", Integer.toString(i)));
    String text = parts.getFirst() + run + parts.getLast() + "\n[last]\nkey = 'value'";

    TomlTableReader root = TomlTableReader.parse("file", text, "");

    assertThat(root.keys()).endsWith("last");
    assertThat(root.leaves().get(List.of("last", "key"))).isEqualTo("value");
    assertThat(root.table("last").line()).isEqualTo(text.lines().count() - 1);
  }

  @Test
  void readsKeysWithEqualHashes() {
    String text =
        repeated(1 << 17, i -> repeated(17, bit -> (i >> bit) % 2 == 0 ? "Aa" : "BB") + "=1\n");
    assertThat(TomlTableReader.parse("file", text, "").leaves().size()).isEqualTo(1 << 17);
  }

  @Test
  void reportsTheFirstOfManyErrors() {
    assertThatThrownBy(() -> TomlTableReader.parse("file", "a = 1\n" + "b = [\n".repeat(1_000_000), ""))
        .hasMessageStartingWith("file:2:6: Unexpected end of line");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[", "[\n", "{a=\n", "{\na="})
  void refusesDeepNesting(String level) {
    assertThatThrownBy(() -> TomlTableReader.parse("file", "a = " + level.repeat(200_000), ""))
        .isInstanceOf(AsamanException.class);
  }

  @Test
  void aBraceThatIsNotClosedIsAProblem() {
    assertThatThrownBy(() -> TomlTableReader.parse("asaman.toml", "allow = [{ a = 1,]\n[next]\n", "mend it"))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("asaman.toml: is not TOML");
  }

  @Test
  void theTextOfSomeKeysHoldsTheseAndNoOthers() {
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
            """,
            "");

    TomlTableReader text =
        TomlTableReader.parse("again", table.textOf(Set.of("source", "net", "http"), Set.of("token")), "");

    assertThat(text.keys()).containsExactlyInAnyOrder("source", "net");
    assertThat(text.table("source").table("mirror").text("registry"))
        .isEqualTo("sparse+https://mirror.invalid/\"x\"/");
    assertThat(text.table("source").table("mirror").table("more").keys()).isEmpty();
    assertThat(text.table("net").numberIfAny("retry")).hasValue(5);
  }
}
