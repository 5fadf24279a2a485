package org.asaman.engine.host.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OperatingSystemTest {
  @Test
  void findsTheVariablesOfWindowsHoweverTheyAreWritten() {
    Map<String, String> given = Map.of("Path", "C:\\Windows");
    assertThat(OperatingSystem.WINDOWS.variables(given)).containsEntry("PATH", "C:\\Windows");
    assertThat(OperatingSystem.LINUX.variables(given)).isEqualTo(given);
  }

  @Test
  void keepsCachesWhereEachSystemHasThem() {
    Map<String, String> variables = Map.of("HOME", "/me", "LOCALAPPDATA", "/local");
    assertThat(OperatingSystem.LINUX.caches(variables)).contains(Path.of("/me/.cache"));
    assertThat(OperatingSystem.MACOS.caches(variables)).contains(Path.of("/me/Library/Caches"));
    assertThat(OperatingSystem.WINDOWS.caches(variables))
        .as("also in Git Bash, which sets HOME")
        .contains(Path.of("/local"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nul",
        "AUX.py",
        "com1.tar.gz",
        "con .txt",
        "a.py.",
        "a.py ",
        "a.py::$DATA",
        "a\\b",
        "what?"
      })
  void knowsTheNamesThatWindowsReserves(String name) {
    assertThat(OperatingSystem.WINDOWS.allowsName(name)).isFalse();
    assertThat(OperatingSystem.MACOS.allowsName(name)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"null.py", "auxiliary", "com10", ".gitignore", "a b.txt", "é"})
  void allowsOtherNames(String name) {
    assertThat(OperatingSystem.WINDOWS.allowsName(name)).isTrue();
  }
}
