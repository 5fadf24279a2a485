package org.asaman.host.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OperatingSystemTest {
  @Test
  void uppercasesEnvironmentVariableNamesOnlyOnWindows() {
    Map<String, String> environment = Map.of("Path", "C:\\Windows");
    assertThat(OperatingSystem.WINDOWS.normalizeEnvironment(environment))
        .containsEntry("PATH", "C:\\Windows");
    assertThat(OperatingSystem.LINUX.normalizeEnvironment(environment)).isEqualTo(environment);
  }

  @Test
  void usesStandardCacheFolderOfEachOs() {
    Map<String, String> variables = Map.of("HOME", "/me", "LOCALAPPDATA", "/local");
    assertThat(OperatingSystem.LINUX.cacheHome(variables)).contains(Path.of("/me/.cache"));
    assertThat(OperatingSystem.MACOS.cacheHome(variables)).contains(Path.of("/me/Library/Caches"));
    assertThat(OperatingSystem.WINDOWS.cacheHome(variables))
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
  void rejectsReservedFileNamesOnlyOnWindows(String name) {
    assertThat(OperatingSystem.WINDOWS.isValidFileName(name)).isFalse();
    assertThat(OperatingSystem.MACOS.isValidFileName(name)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"null.py", "auxiliary", "com10", ".gitignore", "a b.txt", "é"})
  void acceptsOrdinaryFileNamesOnWindows(String name) {
    assertThat(OperatingSystem.WINDOWS.isValidFileName(name)).isTrue();
  }
}
