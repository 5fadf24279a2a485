package org.asaman.formats.toml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
  @ValueSource(strings = {"tool = 1", "[project"})
  void aFileThatCannotTakeTheTableIsRefused(String text) {
    assertThatThrownBy(() -> EDIT.applyTo(Path.of("file"), text))
        .isInstanceOf(AsamanException.class);
  }
}
