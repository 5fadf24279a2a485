package org.asaman.host.pins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class HermeticBuildRulesTest {
  @TempDir Path folder;

  private PackageBuildConfig effectiveSettings(
      HermeticBuildRules rules, String releaseSpec, String userSettings) throws IOException {
    Release release = Release.parse(releaseSpec);
    Files.writeString(
        folder.resolve("asaman.toml"), "[packages." + release.name() + "]\n" + userSettings);
    return rules
        .defaults(LinuxTargetPlatform.BUILD_HOST)
        .mergeWithUserConfig(
            SettingsFiles.beside(folder.resolve("r.txt"))
                .forPackage(release.name(), release.version()),
            InstallerBuildSettings.NONE,
            release);
  }

  @ParameterizedTest
  @CsvSource({"defaults.toml, 9bad719e8d6a7d96", "defaults-3.toml, b3da51b4e194ad3a"})
  void defaultSettingsFilesAreUnchangedSinceRelease(String file, String hash) throws IOException {
    String values =
        ClasspathResources.text("engine/toolchain/" + file).replaceAll("(?m)^(#.*|)\n", "");
    assertThat(Digest.ofUtf8(values).hash())
        .as("users' locks rely on these; add a revision")
        .startsWith(hash);
    assertThat(effectiveSettings(HermeticBuildRules.FIRST, "pyodbc==5", "").lockLines()).isEmpty();
  }

  @Test
  void userSettingsOverrideDefaults() throws IOException {
    assertThat(effectiveSettings(HermeticBuildRules.SECOND, "pyodbc==5", "").lockLines())
        .containsExactly("system-libraries [\"libodbc\"]");
    assertThat(
            effectiveSettings(HermeticBuildRules.SECOND, "pyodbc==5", "system-libraries = []")
                .get(PackageSettings.SYSTEM_LIBRARIES))
        .contains(List.of());
    assertThat(
            effectiveSettings(HermeticBuildRules.SECOND, "rtree==1", "include = {}\nlibraries = []")
                .lockLines())
        .containsExactly("libraries []");
    assertThat(
            effectiveSettings(HermeticBuildRules.SECOND, "lxml==6", "libraries = ['libxml2=2.15']")
                .libraries())
        .contains(List.of("libxslt", "libxml2=2.15"));
  }

  @Test
  void revision3AddsNativeLibrariesToPillowAndPyarrowBuilds() throws IOException {
    assertThat(
            effectiveSettings(HermeticBuildRules.THIRD, "pillow==13", "").libraries().orElseThrow())
        .contains("libavif", "zlib-ng");
    assertThat(
            effectiveSettings(HermeticBuildRules.SECOND, "pillow==13", "")
                .libraries()
                .orElseThrow())
        .doesNotContain("zlib-ng");
    assertThat(
            effectiveSettings(HermeticBuildRules.THIRD, "pyarrow==25.0.1+own", "")
                .libraries()
                .orElseThrow())
        .contains("libarrow==25.0.1", "libparquet==25.0.1");
  }

  @Test
  void numpyDefaultsTo64BitOpenBlasOnlyOnX86() throws IOException {
    assertThat(effectiveSettings(HermeticBuildRules.THIRD, "numpy==2.6", "").libraries())
        .contains(List.of("openblas-ilp64", "!openblas"));
    assertThat(
            effectiveSettings(
                    HermeticBuildRules.THIRD, "numpy==2.6", "config-settings.setup-args = '-Da=b'")
                .lockLines())
        .containsExactly("config-settings setup-args = [\"-Da=b\"]");
    assertThat(
            HermeticBuildRules.THIRD
                .defaults(LinuxTargetPlatform.LINUX_AARCH64)
                .forRelease(Release.parse("numpy==2.6"))
                .lockLines())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          numpy==2.6 | ["openblas=0.3"]
          numpy==2.6 | ["!openblas-ilp64"]
          pillow==13 | ["!zlib-ng"]
          pillow==13 | []
          """)
  void skipsBuiltInSettingsThatConflictWithUserChosenLibraries(String release, String libraries)
      throws IOException {
    assertThat(
            effectiveSettings(HermeticBuildRules.THIRD, release, "libraries = " + libraries)
                .lockLines())
        .isEqualTo(
            effectiveSettings(HermeticBuildRules.SECOND, release, "libraries = " + libraries)
                .lockLines());
  }

  @Test
  void olderBuildRulesSetNoEnvironmentVariables() {
    assertThat(HermeticBuildRules.SECOND.environmentVariables(LinuxTargetPlatform.LINUX_AARCH64))
        .isEmpty();
    assertThat(HermeticBuildRules.THIRD.environmentVariables(LinuxTargetPlatform.LINUX_X86_64))
        .containsOnlyKeys("CARGO_TERM_PROGRESS_WHEN", "CARGO_TERM_PROGRESS_WIDTH");
  }

  @Test
  void errorHintShowsSettingToAddToAsamanToml() throws IOException {
    assertThat(
            effectiveSettings(HermeticBuildRules.SECOND, "lxml==6", "")
                .file()
                .packageHint("to fix that", "lxml", "a", 1)
                .oneLine())
        .contains("asaman.toml, in the existing table")
        .endsWith(": [packages.lxml] a = 1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "include = { '../etc' = 'a' }",
        "include = { a = '/b' }",
        "build-tag = 'a1'",
        "build-tag = '1-2'",
        "imports = ['a; b']",
        "system-libraries = ['/lib']"
      })
  void reportsFileAndLineOfInvalidSetting(String line) {
    assertThatThrownBy(() -> effectiveSettings(HermeticBuildRules.SECOND, "a==1", line))
        .hasMessageContaining("asaman.toml:2");
  }
}
