package org.asaman.apps.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class LineWrapperTest {
  private static final String HINT =
      "warning: the lock is outdated; run asaman lock --upgrade demo, and commit it";

  @Test
  void aLineBreaksBetweenWordsAndNotWithinACommand() {
    assertThat(LineWrapper.prose(HINT, 50))
        .containsExactly(
            "warning: the lock is outdated; run", "  asaman lock --upgrade demo, and commit it");
  }

  @Test
  void noWidthLosesAWord() {
    for (int width = 12; width < 90; width++) {
      List<String> lines = LineWrapper.prose(HINT, width);
      int most = width;
      assertThat(lines).allMatch(line -> line.length() <= most);
      assertThat(String.join(" ", lines).replaceAll(" +", " ")).isEqualTo(HINT);
    }
    assertThat(LineWrapper.prose(HINT, 0)).containsExactly(HINT);
  }

  @Test
  void aCommandGoesOnAfterABackslash() {
    List<String> parts = List.of("asaman", "sync", "--fix", "--only-binary a,b");

    assertThat(LineWrapper.command(parts, 30))
        .containsExactly("  asaman sync --fix \\", "    --only-binary a,b");
    assertThat(LineWrapper.command(parts, 0))
        .containsExactly("  asaman sync --fix --only-binary a,b");
  }
}
