package org.asaman.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class LineWrapperTest {
  private static final String HINT =
      "warning: the lock is outdated; run `asaman lock --upgrade demo`, and commit it";

  @Test
  void wrapsTextWithoutSplittingSuggestedCommand() {
    assertThat(LineWrapper.wrapProse(HINT, 50))
        .containsExactly(
            "warning: the lock is outdated; run", "  `asaman lock --upgrade demo`, and commit it");
  }

  @Test
  void wrapsProseThatOnlyMentionsAProgram() {
    assertThat(LineWrapper.wrapProse("its pip or uv build settings differ", 30))
        .containsExactly("its pip or uv build settings", "  differ");
  }

  @Test
  void preservesAllWordsAtEveryWidth() {
    for (int width = 12; width < 90; width++) {
      List<String> lines = LineWrapper.wrapProse(HINT, width);
      int maxWidth = width;
      assertThat(lines).allMatch(line -> line.length() <= maxWidth);
      assertThat(String.join(" ", lines).replaceAll(" +", " ")).isEqualTo(HINT);
    }
    assertThat(LineWrapper.wrapProse(HINT, 0)).containsExactly(HINT);
  }

  @Test
  void wrapsLongCommandWithBackslashContinuation() {
    List<String> parts = List.of("asaman", "sync", "--fix", "--only-binary a,b");

    assertThat(LineWrapper.wrapShellCommand(parts, 30))
        .containsExactly("  asaman sync --fix \\", "    --only-binary a,b");
    assertThat(LineWrapper.wrapShellCommand(parts, 0))
        .containsExactly("  asaman sync --fix --only-binary a,b");
  }
}
