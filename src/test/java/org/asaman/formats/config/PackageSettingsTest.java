package org.asaman.formats.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
  void readsAdvisoriesOfPatchAndLeavesThemOutOfLockFile() throws IOException {
    PackageBuildConfig config =
        parsePatches(
            "{ path = 'a.patch', fixes = ['CVE-2025-27516', 'GHSA-cpwx-vrp4-4pq7', 'RUSTSEC-2025-0020'] }, 'b.patch'");

    assertThat(config.patches())
        .extracting(PackageBuildConfig.Patch::fixes)
        .containsExactly(
            List.of("CVE-2025-27516", "GHSA-cpwx-vrp4-4pq7", "RUSTSEC-2025-0020"), List.of());
    assertThat(config.lockLines())
        .endsWith("patch-rules 2", "require-patch a.patch", "patch-check 2")
        .noneMatch(line -> line.contains("CVE"));
    assertThat(
            parsePatches("'a.patch', 'b.patch'")
                .withPatchesAsLockedIn(config.lockLines())
                .lockLines())
        .endsWith("patch-rules 2");
  }

  @Test
  void acceptsLockThatSaysLessAboutPatchThanTheSettings() throws IOException {
    PackageBuildConfig config =
        parsePatches("{ path = 'a.patch', fixes = ['CVE-2025-1'], allow-unused = ['win/'] }");
    List<String> lines = config.lockLines();

    assertThat(lines).endsWith("require-patch a.patch except [\"win\"]", "patch-check 2");
    for (int count = 1; count <= lines.size(); count++) {
      List<String> lockLines = lines.subList(0, count);
      assertThat(config.withPatchesAsLockedIn(lockLines).lockLines()).isEqualTo(lockLines);
    }
    assertThat(parsePatches("'a.patch'").withPatchesAsLockedIn(lines).lockLines())
        .isNotEqualTo(lines);
    assertThat(config.patches().getFirst().allowsUnused("win/a.c")).isTrue();
    assertThat(config.patches().getFirst().allowsUnused("window.c")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{ fixes = ['CVE-2025-1'] } | path",
        "{ path = 1 } | path",
        "{ path = 'a.patch', fix = ['CVE-2025-1'] } | fix",
        "{ path = 'a.patch', fixes = 'CVE-2025-1' } | fixes",
        "{ path = 'a.patch', fixes = [1] } | fixes",
        "{ path = 'a.patch', fixes = [''] } | the ID of an advisory",
        "{ path = 'a.patch', fixes = ['cve-2025-1'] } | the ID of an advisory",
        "{ path = 'a.patch', fixes = ['CVE-2025-1, CVE-2025-2'] } | the ID of an advisory",
        "{ path = 'absent.patch', fixes = ['CVE-2025-1'] } | absent.patch",
        "['a.patch'] | strings and tables"
      })
  void rejectsInvalidPatch(String patch, String expectedText) {
    assertThatThrownBy(() -> parsePatches(patch))
        .isInstanceOf(AsamanException.class)
        .hasMessageContainingAll("asaman.toml:2", expectedText);
  }

  @Test
  void givesAdvisoriesOnlyToPatchThatBuildUsed() throws IOException {
    PackageBuildConfig config =
        parsePatches("{ path = 'a.patch', fixes = ['CVE-2025-2', 'CVE-2025-1', 'CVE-2025-2'] }");
    String otherHash = "0".repeat(64);

    assertThat(AppliedPatch.listedIn(config.lockLines(), config))
        .containsExactly(new AppliedPatch("a.patch", HASH, List.of("CVE-2025-1", "CVE-2025-2")));
    assertThat(AppliedPatch.listedIn(List.of("patch a.patch sha256:" + otherHash), config))
        .containsExactly(new AppliedPatch("a.patch", otherHash, List.of()));
    assertThat(AppliedPatch.listedIn(List.of("allow-network"), config)).isEmpty();
  }

  private PackageBuildConfig parsePatches(String patches) throws IOException {
    Files.writeString(directory.resolve("a.patch"), "");
    Files.writeString(directory.resolve("b.patch"), "");
    return ConfigReader.parse(
            directory.resolve("asaman.toml"), "[packages.demo]\npatches = [" + patches + "]\n")
        .packageEntries()
        .getFirst()
        .settings();
  }

  private PackageBuildConfig parseEverySetting() throws IOException {
    Files.writeString(directory.resolve("fix.patch"), "");
    return ConfigReader.parse(directory.resolve("asaman.toml"), EVERY_SETTING.replace("HASH", HASH))
        .packageEntries()
        .getFirst()
        .settings();
  }
}
