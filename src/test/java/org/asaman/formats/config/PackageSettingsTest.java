package org.asaman.formats.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PackageSettingsTest {
  private static final String EVERY_SETTING =
      """
      [packages.demo]
      build-requires = ["b", "a"]
      extra-build-requires = ["c"]
      environment = { CC = "gcc" }
      config-settings = { args = "-v" }
      patches = ["fix.patch"]
      sources = [{ to = "vendor", path = "fix.patch", hashes.sha256 = "HASH" }]
      directory = "python"
      timeout = 60
      allow-network = true
      libraries = ["zlib"]
      include = { share = "demo/data" }
      system-libraries = ["libodbc"]
      build-tag = "1"
      imports = ["demo"]
      build-python = "3.11"
      """;
  private static final String HASH = Digest.of(new byte[0]).hash();

  @TempDir Path directory;

  @Test
  void writesEverySettingThatAffectsWheelToLockFile() throws IOException {
    PackageBuildConfig config = parseEverySetting();
    for (PackageSettingDefinition<?> setting : PackageSettings.all()) {
      PackageBuildConfig configWithoutSetting = config.reset(setting);
      assertThat(configWithoutSetting)
          .as("EVERY_SETTING must set %s", setting.key())
          .isNotEqualTo(config);
      if (setting.locking() instanceof PackageSettingDefinition.NotLocked<?>(String reason)) {
        assertThat(reason).as(setting.key()).isNotBlank();
        assertThat(configWithoutSetting.lockLines())
            .as(setting.key())
            .isEqualTo(config.lockLines());
      } else {
        assertThat(configWithoutSetting.lockLines())
            .as(setting.key())
            .isNotEqualTo(config.lockLines());
      }
    }
  }

  @Test
  void writesSettingsToLockFileInStableFormat() throws IOException {
    assertThat(parseEverySetting().lockLines())
        .containsSubsequence(
            "source vendor from sha256:" + HASH,
            "patch fix.patch sha256:" + HASH,
            "directory python",
            "build-requires b, a",
            "extra-build-requires c",
            "environment CC=gcc",
            "config-settings args = [\"-v\"]",
            "allow-network",
            "libraries [\"zlib\"]",
            "build-python 3.11",
            "include \"share\" = \"demo/data\"",
            "system-libraries [\"libodbc\"]",
            "build-tag 1");
  }

  @Test
  void everySettingIsDocumented() throws IOException {
    List<String> firstColumn =
        Stream.of(Files.readString(Path.of("docs/configuration.md")).split("\\R\\R"))
            .filter(paragraph -> paragraph.contains("| `allow-network` |"))
            .flatMap(String::lines)
            .map(row -> row.split("\\|", -1)[1])
            .toList();
    for (PackageSettingDefinition<?> setting : PackageSettings.all()) {
      assertThat(String.join("", firstColumn)).contains("`" + setting.key() + "`");
    }
  }

  private PackageBuildConfig parseEverySetting() throws IOException {
    Files.writeString(directory.resolve("fix.patch"), "");
    return ConfigReader.parse(directory.resolve("asaman.toml"), EVERY_SETTING.replace("HASH", HASH))
        .packageEntries()
        .getFirst()
        .settings();
  }
}
