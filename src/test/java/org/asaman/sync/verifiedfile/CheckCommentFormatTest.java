package org.asaman.sync.verifiedfile;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.Release;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CheckCommentFormatTest {
  private static final Release RELEASE = Release.parse("demo==1.1");
  private static final String HASH = "ab".repeat(32);
  private static final String FIELDS =
      " repository=https://example.org/o/demo commit=" + "1".repeat(40) + " sdist=" + HASH;
  private static final String CHECKED = "# checked: demo 1.1" + FIELDS + " scope=wheels";
  private static final String PENDING = "# unchecked: demo 1.1 reason=unreachable";
  private static final String PREVIOUS = "# previous: demo 1.0" + FIELDS + " wheel=" + HASH;

  private static List<String> reformat(String... lines) {
    return CheckCommentFormat.parse(String.join("\r\n", lines)).values().stream()
        .flatMap(comment -> CheckCommentFormat.format(comment).stream())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "unreachable",
        "skipped",
        "first-sync",
        "no-repository",
        "new-repository",
        "host-not-allowed",
        "repository-not-found",
        "no-commit",
        "too-large",
        "unreadable"
      })
  void readsEveryStoredReason(String reason) {
    String line = "# unchecked: demo 1!2.0rc1 reason=" + reason;
    assertThat(reformat("    " + line)).containsExactly(line);
  }

  @Test
  void prefersPendingSideOfAMergeConflict() {
    assertThat(reformat("<<<<<<< a", CHECKED, "=======", PENDING, ">>>>>>> b", PREVIOUS))
        .containsExactly(PENDING, PREVIOUS);
    assertThat(reformat("<<<<<<< a", PENDING, PREVIOUS, "=======", CHECKED, ">>>>>>> b"))
        .containsExactly(PENDING, PREVIOUS);
  }

  @Test
  void skipsMalformedComments() {
    assertThat(
            reformat(
                PREVIOUS,
                CHECKED + " x",
                CHECKED.replace("checked", "unchecked"),
                CHECKED.replace(HASH, HASH + "0"),
                PENDING + "x",
                PENDING.replace("1.1", "x"),
                PENDING.replace("unreachable", "unrecorded")))
        .isEmpty();
    assertThat(reformat(CHECKED, PREVIOUS)).containsExactly(CHECKED);
    for (String previous :
        List.of(
            PREVIOUS.replace("demo 1.0", "other 1.0"),
            PREVIOUS.replace("1.0", "1.0 reason=skipped"),
            PREVIOUS.replace(" wheel=" + HASH, ""))) {
      assertThat(reformat(PENDING, previous)).containsExactly(PENDING);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "https://user:secret@example.org/o/demo?token=secret, https://example.org/o/demo",
    "/home/user/demo, demo",
    "C:\\src\\demo, demo",
    "'https://example.org/a\n-r b\\', https://example.org/a_-r_b_"
  })
  void writesNoSecretLocalPathOrSecondLine(String url, String expected) {
    assertThat(
            CheckComment.of(RELEASE, CheckComment.Status.COMPARED, Set.of())
                .withSource(Optional.of(url), Optional.empty())
                .repository())
        .contains(expected);
  }
}
