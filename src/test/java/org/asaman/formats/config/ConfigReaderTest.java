package org.asaman.formats.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.engine.host.files.FileOwnership;
import org.asaman.formats.problem.AsamanException;
import org.asaman.testing.OtherUser;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Settings in a folder that others may write to.
final class ConfigReaderTest {
  @TempDir Path folder;
  private Path requirements;

  @BeforeEach
  void write() throws IOException {
    Files.setAttribute(folder, "unix:mode", 01777);
    requirements = Files.createFile(folder.resolve("requirements.txt"));
  }

  private Config settings() {
    return ConfigReader.beside(requirements, file -> FileOwnership.require(file, requirements));
  }

  @ParameterizedTest
  @CsvSource({"asaman.toml, seed", "pyproject.toml, tool.asaman.seed"})
  void settingsOfAStrangerAreRefused(String name, String key) throws IOException {
    Path settings = Files.writeString(folder.resolve(name), key + " = [\"setuptools\"]\n");
    assertThat(settings().seeds()).hasSize(1);
    OtherUser.owns(settings);
    assertThatThrownBy(() -> settings())
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(settings + ": belongs to ");
    OtherUser.owns(requirements);
    assertThat(settings().seeds()).hasSize(1);
  }

  @Test
  void aStrangersPyprojectWithoutSettingsIsNoMatter() throws IOException {
    OtherUser.owns(Files.writeString(folder.resolve("pyproject.toml"), "[project]\n"));
    assertThat(settings()).isEqualTo(Config.empty(folder.resolve("pyproject.toml").toString()));
  }

  @Test
  void aStrangersPyprojectIsNotParsed() throws IOException {
    Path settings = Files.writeString(folder.resolve("pyproject.toml"), "[tool.asaman\n");
    OtherUser.owns(settings);
    assertThatThrownBy(() -> settings())
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining(settings + ": belongs to ");
  }
}
