package org.asaman.formats.toml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.tomlj.Toml;
import org.tomlj.TomlVersion;

final class TomlEditTest {
  private static final TomlEdit EDIT =
      new TomlEdit(List.of("tool", "a.b"), Map.of("python", List.of("3.12")));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "x=1",
        "[project]\r\nname  = 'a'  # b\r\n",
        "[tool.other]\nx = [\n\t1, # one\n]\n",
        "x = { a = 1, }\n"
      })
  void aNewTableChangesNoOtherByte(String before) {
    String after = EDIT.applyTo(Path.of("file"), before);
    assertThat(after).startsWith(before);
    assertThat(after.substring(before.length()).strip().lines())
        .containsExactly("[tool.\"a.b\"]", "python = [\"3.12\"]");
  }

  @Test
  void aNewValueKeepsTheCommentsAroundIt() {
    String text = "[tool.'a.b'] # a\n# why\npython   = %s # b\n\n[z]\n";
    assertThat(EDIT.applyTo(Path.of("file"), text.formatted("'3.9'")))
        .isEqualTo(text.formatted("[\"3.12\"]"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"tool = 1", "[project", "\n\ufeff# This mark is not at the start.\n"})
  void aFileThatCannotTakeTheTableIsRefused(String text) {
    assertThatThrownBy(() -> EDIT.applyTo(Path.of("file"), text))
        .isInstanceOf(AsamanException.class);
  }

  private static final String LIST =
      """
      [t]
      key = [
        ## approved in ticket 12
        'Other_Name',  #needs Fortran
        "b#c",
        # the end
      ] # after
      """;

  private static String with(Object value, String text) {
    return new TomlEdit(List.of("t"), Map.of("key", value)).applyTo(Path.of("file"), text);
  }

  @Test
  void anAddedElementChangesNoOtherLine() {
    assertThat(with(List.of("demo", "Other_Name", "b#c"), LIST))
        .isEqualTo(LIST.replace("[\n", "[\n  \"demo\",\n"));
  }

  @Test
  void anElementKeepsItsCommentsWhenItMovesOrIsSpelledDifferently() {
    assertThat(with(List.of("b#c", "other-name"), LIST))
        .containsPattern(
            "b#c\",\n  ## approved in ticket 12\n  \"other-name\",? +#needs Fortran\n");
  }

  @Test
  void theCommentsOfARemovedElementStandApartFromTheNext() {
    assertThat(with(List.of("b#c"), LIST))
        .isEqualTo(LIST.replace("'Other_Name',  #needs Fortran\n", "#needs Fortran\n\n"));
  }

  @Test
  void theCommentsOfAReplacedListMoveAboveItsKey() {
    assertThat(with(true, LIST))
        .isEqualTo(
            "[t]\n## approved in ticket 12\n#needs Fortran\n# the end\nkey = true # after\n");
  }

  @Test
  void aListInAnInlineTableKeepsItsCommentsInToml10() {
    String text = "t = { key = [\n  'a', # why\n%s], other = 1 }\n";
    assertThat(with(List.of("a", "b"), text.formatted("")))
        .isEqualToIgnoringWhitespace(text.formatted("\"b\","))
        .startsWith("t = { key = [\n  'a', # why\n")
        .endsWith("], other = 1 }\n");
  }

  @Test
  void aChangeWritesItsCommentOnceBelowThoseOfTheUser() {
    TomlEdit.Change change = new TomlEdit.Change.Elements(List.of("a"), "why");
    assertThat(with(change, with(change, "[t]\n##mine\nkey = []\n")))
        .isEqualTo("[t]\n##mine\n# why\nkey = [\"a\", \"a\"]\n");
  }

  @Test
  @Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
  void longRunsOfCommentsAndBlankLinesStay() {
    String run = "# rule\n".repeat(10_000) + "\n".repeat(10_000);
    String text = run + "[t]\n" + run + "key = %d\n" + run;
    assertThat(with(2L, text.formatted(1))).isEqualTo(text.formatted(2));
  }

  @Test
  void aRandomEditSetsItsValueAndKeepsAllElse() {
    long first = Long.getLong("seed", 1);
    for (long seed = first; seed < first + Integer.getInteger("cases", 500); seed++) {
      RandomSettings settings = new RandomSettings(new Random(seed));
      try {
        settings.checkEdit();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ":\n" + settings.text, e);
      }
    }
  }

  /// A file with comments wherever they may stand. Each comment has a number of its own.
  private static final class RandomSettings {
    private static final Pattern COMMENT = Pattern.compile("#+ *note\\d+[^\r\n]*");

    private final Random random;
    private final Map<String, String> commentAbove = new HashMap<>();
    private final Map<String, String> commentAfter = new HashMap<>();
    private final List<String> elements;
    private final boolean isList;
    private final String text;
    private int comments;

    RandomSettings(Random random) {
      this.random = random;
      elements = names();
      isList = random.nextInt(4) > 0;
      String value =
          isList ? list() : pick("1", "'#'", "[[" + gap() + "1]]", "{ x = [" + gap() + "] }");
      String other = "other = [" + gap() + "'#'" + gap() + "]";
      String body =
          pick(
              "[t]" + lineEnd() + "key = " + value + lineEnd() + other,
              "t.key = " + value + lineEnd() + "t." + other,
              "t = { key = " + value + ", " + other + " }",
              "t = {" + gap() + other + "," + gap() + "key = " + value + gap() + "}",
              "[t]" + lineEnd() + other,
              "t = { " + other + " }",
              "[t.key]" + lineEnd() + other,
              "[t]" + lineEnd() + "key.x = 1" + lineEnd() + "key." + other,
              "[[t.key]]" + lineEnd() + "[[t.key]]" + lineEnd() + other,
              other);
      String end = pick("", lineEnd(), lineEnd() + "[z]" + lineEnd(), " " + comment());
      text = (gap() + body + end).replace("\n", pick("\n", "\r\n"));
    }

    private String pick(String... choices) {
      return choices[random.nextInt(choices.length)];
    }

    private List<String> names() {
      List<String> names = new ArrayList<>(List.of("a", "b", "c#d", "e]", "f"));
      Collections.shuffle(names, random);
      return List.copyOf(names.subList(0, random.nextInt(6)));
    }

    private String comment() {
      return pick("# ", "#", "##  ") + "note" + comments++ + pick(";", "; ", "; \"é😀 ]", "; $1\\");
    }

    private String lineEnd() {
      StringBuilder lines = new StringBuilder(pick("", "  " + comment())).append('\n');
      for (int count = random.nextInt(8) == 0 ? 10 : random.nextInt(3); count > 0; count--) {
        lines.append(pick("", comment(), "  " + comment())).append('\n');
      }
      return lines.toString();
    }

    private String gap() {
      return pick("", " ", lineEnd());
    }

    private String list() {
      StringBuilder list = new StringBuilder("[").append(gap());
      for (String name : elements) {
        String element = pick("'%s'", "\"%s\"").formatted(name);
        String comma = name.equals(elements.getLast()) ? pick("", ",") : ",";
        if (random.nextBoolean()) {
          commentAbove.put(name, comment());
          commentAfter.put(name, comment());
          list.append(
              "\n  %s\n  %s%s %s\n"
                  .formatted(commentAbove.get(name), element, comma, commentAfter.get(name)));
        } else {
          list.append(element).append(gap()).append(comma);
        }
        list.append(gap());
      }
      return list.append(']').toString();
    }

    void checkEdit() {
      Map<List<String>, Object> expected = new HashMap<>(TomlTableReader.parse("", text, "").leaves());
      List<String> key = new ArrayList<>(List.of("t", "key"));
      List<String> names = names();
      Object value = random.nextInt(4) == 0 ? "# no comment" : names;
      Object wanted = value;
      if (elements.equals(expected.get(key)) && random.nextInt(4) == 0) {
        value = new TomlEdit.Change.Elements(List.of("new"), "why");
        wanted = Stream.concat(elements.stream(), Stream.of("new")).toList();
      }
      if (!expected.containsKey(key) && random.nextBoolean()) {
        value = new TomlEdit.Change.Keys(Map.of("x", "new"), "why");
        wanted = "new";
        key.add("x");
      }
      expected.keySet().removeIf(path -> Collections.indexOfSubList(path, key) == 0);
      expected.put(key, wanted);

      String after = with(value, text);

      assertThat(TomlTableReader.parse("", after, "").leaves()).as(after).isEqualTo(expected);
      assertThat(comments(after)).as(after).containsExactlyInAnyOrderElementsOf(comments(text));
      if (!Toml.parse(text, TomlVersion.V1_0_0).hasErrors()) {
        assertThat(Toml.parse(after, TomlVersion.V1_0_0).errors()).as(after).isEmpty();
      }
      if (text.contains("\r")) {
        assertThat(after).doesNotContainPattern("(?<!\r)\n");
      }
      for (String name : elements) {
        if (wanted instanceof List<?> list
            && list.contains(name)
            && commentAbove.containsKey(name)
            && text.contains(commentAbove.get(name))) {
          assertThat(after)
              .containsPattern(
                  "\\Q%s\\E\\R *.\\Q%s\\E.,? *\\Q%s\\E"
                      .formatted(commentAbove.get(name), name, commentAfter.get(name)));
        }
      }
    }

    private static List<String> comments(String text) {
      return COMMENT.matcher(text).results().map(MatchResult::group).toList();
    }
  }
}
