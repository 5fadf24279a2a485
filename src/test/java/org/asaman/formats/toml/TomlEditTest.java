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
import org.asaman.testing.RandomSeed;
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
  void appendsTableWithoutChangingExistingText(String before) {
    String after = EDIT.applyTo(Path.of("file"), before);
    assertThat(after).startsWith(before);
    assertThat(after.substring(before.length()).strip().lines())
        .containsExactly("[tool.\"a.b\"]", "python = [\"3.12\"]");
  }

  @Test
  void preservesCommentsAroundReplacedValue() {
    String text = "[tool.'a.b'] # a\n# why\npython   = %s # b\n\n[z]\n";
    assertThat(EDIT.applyTo(Path.of("file"), text.formatted("'3.9'")))
        .isEqualTo(text.formatted("[\"3.12\"]"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"tool = 1", "[project", "\n\ufeff# This mark is not at the start.\n"})
  void refusesToEditMalformedDocument(String text) {
    assertThatThrownBy(() -> EDIT.applyTo(Path.of("file"), text))
        .isInstanceOf(AsamanException.class);
  }

  private static final String COMMENTED_ARRAY =
      """
      [t]
      key = [
        ## approved in ticket 12
        'Other_Name',  #needs Fortran
        "b#c",
        # the end
      ] # after
      """;

  private static String setKey(Object value, String text) {
    return new TomlEdit(List.of("t"), Map.of("key", value)).applyTo(Path.of("file"), text);
  }

  @Test
  void addsArrayElementWithoutChangingOtherLines() {
    assertThat(setKey(List.of("demo", "Other_Name", "b#c"), COMMENTED_ARRAY))
        .isEqualTo(COMMENTED_ARRAY.replace("[\n", "[\n  \"demo\",\n"));
  }

  @Test
  void commentsMoveWithReorderedArrayElement() {
    assertThat(setKey(List.of("b#c", "other-name"), COMMENTED_ARRAY))
        .containsPattern(
            "b#c\",\n  ## approved in ticket 12\n  \"other-name\",? +#needs Fortran\n");
  }

  @Test
  void keepsCommentsOfRemovedArrayElement() {
    assertThat(setKey(List.of("b#c"), COMMENTED_ARRAY))
        .isEqualTo(
            COMMENTED_ARRAY.replace("'Other_Name',  #needs Fortran\n", "#needs Fortran\n\n"));
  }

  @Test
  void replacingArrayMovesItsCommentsAboveTheKey() {
    assertThat(setKey(true, COMMENTED_ARRAY))
        .isEqualTo(
            "[t]\n## approved in ticket 12\n#needs Fortran\n# the end\nkey = true # after\n");
  }

  @Test
  void preservesArrayCommentsInInlineTable() {
    String text = "t = { key = [\n  'a', # why\n%s], other = 1 }\n";
    assertThat(setKey(List.of("a", "b"), text.formatted("")))
        .isEqualToIgnoringWhitespace(text.formatted("\"b\","))
        .startsWith("t = { key = [\n  'a', # why\n")
        .endsWith("], other = 1 }\n");
  }

  @Test
  void applyingSameEditTwiceAddsCommentOnlyOnce() {
    TomlEdit.Change change = new TomlEdit.Change.AppendElements(List.of("a"), "why");
    assertThat(setKey(change, setKey(change, "[t]\n##mine\nkey = []\n")))
        .isEqualTo("[t]\n##mine\n# why\nkey = [\"a\", \"a\"]\n");
  }

  @Test
  @Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
  void preservesLongRunsOfCommentsAndBlankLines() {
    String commentBlock = "# rule\n".repeat(10_000) + "\n".repeat(10_000);
    String text = commentBlock + "[t]\n" + commentBlock + "key = %d\n" + commentBlock;
    assertThat(setKey(2L, text.formatted(1))).isEqualTo(text.formatted(2));
  }

  @Test
  void randomEditsChangeOnlyTheTargetKey() {
    long firstSeed = RandomSeed.VALUE;
    for (long seed = firstSeed; seed < firstSeed + Integer.getInteger("cases", 500); seed++) {
      RandomTomlDocument document = new RandomTomlDocument(new Random(seed));
      try {
        document.checkRandomEdit();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ":\n" + document.text, e);
      }
    }
  }

  /// A random TOML document with uniquely numbered comments wherever the syntax allows them.
  private static final class RandomTomlDocument {
    private static final Pattern COMMENT_PATTERN = Pattern.compile("#+ *note\\d+[^\r\n]*");

    private final Random random;
    private final Map<String, String> commentAbove = new HashMap<>();
    private final Map<String, String> commentAfter = new HashMap<>();
    private final List<String> elements;
    private final boolean isList;
    private final String text;
    private int commentCount;

    RandomTomlDocument(Random random) {
      this.random = random;
      elements = randomNames();
      isList = random.nextInt(4) > 0;
      String value =
          isList
              ? randomArray()
              : pick("1", "'#'", "[[" + randomGap() + "1]]", "{ x = [" + randomGap() + "] }");
      String otherEntry = "other = [" + randomGap() + "'#'" + randomGap() + "]";
      String body =
          pick(
              "[t]" + randomLineEnd() + "key = " + value + randomLineEnd() + otherEntry,
              "t.key = " + value + randomLineEnd() + "t." + otherEntry,
              "t = { key = " + value + ", " + otherEntry + " }",
              "t = {"
                  + randomGap()
                  + otherEntry
                  + ","
                  + randomGap()
                  + "key = "
                  + value
                  + randomGap()
                  + "}",
              "[t]" + randomLineEnd() + otherEntry,
              "t = { " + otherEntry + " }",
              "[t.key]" + randomLineEnd() + otherEntry,
              "[t]" + randomLineEnd() + "key.x = 1" + randomLineEnd() + "key." + otherEntry,
              "[[t.key]]" + randomLineEnd() + "[[t.key]]" + randomLineEnd() + otherEntry,
              otherEntry);
      String end =
          pick("", randomLineEnd(), randomLineEnd() + "[z]" + randomLineEnd(), " " + nextComment());
      text = (randomGap() + body + end).replace("\n", pick("\n", "\r\n"));
    }

    private String pick(String... choices) {
      return choices[random.nextInt(choices.length)];
    }

    private List<String> randomNames() {
      List<String> names = new ArrayList<>(List.of("a", "b", "c#d", "e]", "f"));
      Collections.shuffle(names, random);
      return List.copyOf(names.subList(0, random.nextInt(6)));
    }

    private String nextComment() {
      return pick("# ", "#", "##  ")
          + "note"
          + commentCount++
          + pick(";", "; ", "; \"é😀 ]", "; $1\\");
    }

    private String randomLineEnd() {
      StringBuilder lines = new StringBuilder(pick("", "  " + nextComment())).append('\n');
      for (int count = random.nextInt(8) == 0 ? 10 : random.nextInt(3); count > 0; count--) {
        lines.append(pick("", nextComment(), "  " + nextComment())).append('\n');
      }
      return lines.toString();
    }

    private String randomGap() {
      return pick("", " ", randomLineEnd());
    }

    private String randomArray() {
      StringBuilder list = new StringBuilder("[").append(randomGap());
      for (String name : elements) {
        String element = pick("'%s'", "\"%s\"").formatted(name);
        String comma = name.equals(elements.getLast()) ? pick("", ",") : ",";
        if (random.nextBoolean()) {
          commentAbove.put(name, nextComment());
          commentAfter.put(name, nextComment());
          list.append(
              "\n  %s\n  %s%s %s\n"
                  .formatted(commentAbove.get(name), element, comma, commentAfter.get(name)));
        } else {
          list.append(element).append(randomGap()).append(comma);
        }
        list.append(randomGap());
      }
      return list.append(']').toString();
    }

    void checkRandomEdit() {
      Map<List<String>, Object> expected = new HashMap<>(TomlTableReader.parse("", text).flatten());
      List<String> key = new ArrayList<>(List.of("t", "key"));
      List<String> names = randomNames();
      Object value = random.nextInt(4) == 0 ? "# no comment" : names;
      Object expectedValue = value;
      if (elements.equals(expected.get(key)) && random.nextInt(4) == 0) {
        value = new TomlEdit.Change.AppendElements(List.of("new"), "why");
        expectedValue = Stream.concat(elements.stream(), Stream.of("new")).toList();
      }
      if (!expected.containsKey(key) && random.nextBoolean()) {
        value = new TomlEdit.Change.SetKeys(Map.of("x", "new"), "why");
        expectedValue = "new";
        key.add("x");
      }
      expected.keySet().removeIf(path -> Collections.indexOfSubList(path, key) == 0);
      expected.put(key, expectedValue);

      String after = setKey(value, text);

      assertThat(TomlTableReader.parse("", after).flatten()).as(after).isEqualTo(expected);
      assertThat(findComments(after))
          .as(after)
          .containsExactlyInAnyOrderElementsOf(findComments(text));
      if (!Toml.parse(text, TomlVersion.V1_0_0).hasErrors()) {
        assertThat(Toml.parse(after, TomlVersion.V1_0_0).errors()).as(after).isEmpty();
      }
      if (text.contains("\r")) {
        assertThat(after).doesNotContainPattern("(?<!\r)\n");
      }
      for (String name : elements) {
        if (expectedValue instanceof List<?> list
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

    private static List<String> findComments(String text) {
      return COMMENT_PATTERN.matcher(text).results().map(MatchResult::group).toList();
    }
  }
}
