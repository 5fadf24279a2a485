package org.asaman.formats.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.testing.FileOwnerChanger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the ownership checks for settings files in a world-writable folder.
final class ConfigReaderTest {
  @TempDir Path folder;
  private Path requirements;

  @BeforeEach
  void createWorldWritableProject() throws IOException {
    Files.setAttribute(folder, "unix:mode", 01777);
    requirements = Files.createFile(folder.resolve("requirements.txt"));
  }

  private ProjectConfig readSettings() {
    return ConfigReader.readForInput(
        requirements, file -> UnixFileOwnership.requireTrusted(file, requirements));
  }

  @ParameterizedTest
  @CsvSource({"asaman.toml, seed", "pyproject.toml, tool.asaman.seed"})
  void rejectsSettingsOwnedByAnotherUser(String fileName, String key) throws IOException {
    Path settingsFile = Files.writeString(folder.resolve(fileName), key + " = [\"setuptools\"]\n");
    assertThat(readSettings().seeds()).hasSize(1);
    FileOwnerChanger.assignToOtherUser(settingsFile);
    assertThatThrownBy(() -> readSettings())
        .isInstanceOf(AsamanException.class)
        .hasMessageContainingAll(settingsFile + ": refusing to use", "it belongs to ");
    FileOwnerChanger.assignToOtherUser(requirements);
    assertThat(readSettings().seeds()).hasSize(1);
  }

  @Test
  void acceptsPyprojectOwnedByOtherUserIfItHasNoAsamanSettings() throws IOException {
    FileOwnerChanger.assignToOtherUser(
        Files.writeString(folder.resolve("pyproject.toml"), "[project]\n"));
    assertThat(readSettings())
        .isEqualTo(ProjectConfig.empty(folder.resolve("pyproject.toml").toString()));
  }

  @Test
  void checksFileOwnerBeforeParsingPyproject() throws IOException {
    Path settingsFile = Files.writeString(folder.resolve("pyproject.toml"), "[tool.asaman\n");
    FileOwnerChanger.assignToOtherUser(settingsFile);
    assertThatThrownBy(() -> readSettings())
        .isInstanceOf(AsamanException.class)
        .hasMessageContainingAll(settingsFile + ": refusing to use", "it belongs to ");
  }
}
