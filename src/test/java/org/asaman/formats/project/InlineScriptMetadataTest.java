package org.asaman.formats.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.config.VerificationConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InlineScriptMetadataTest {
  @TempDir Path folder;

  private Path writeScript(String name, String toml) throws IOException {
    return Files.writeString(
        folder.resolve(name),
        "#!/usr/bin/env python\n# /// script\n" + toml + "# ///\nimport idna\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tool.py", "tool"})
  void prefersSettingsInScriptOverAsamanToml(String name) throws IOException {
    Path script =
        writeScript(name, "# dependencies = []\n#\n# [tool.asaman.verify]\n# strict = true\n");
    assertThatThrownBy(() -> ProjectDependencyFiles.resolveDependencyFile(script))
        .hasMessageContaining(name + ".lock is missing");
    Path lock = Files.createFile(folder.resolve(name + ".lock"));
    Files.writeString(folder.resolve("asaman.toml"), "[verify]\nall-groups = true\n");
    assertThat(ProjectDependencyFiles.resolveDependencyFile(script)).isEqualTo(lock);
    assertThat(DependencyFileReader.isLock(lock)).isTrue();
    assertThat(ConfigReader.readForInput(lock, _ -> {}).verify())
        .isEqualTo(VerificationConfig.NONE.withFlagIf(BooleanVerificationSetting.STRICT, true));
  }

  @Test
  void reportsTomlErrorWithLineNumberInScript() throws IOException {
    Path script = writeScript("tool.py", "# a = 1\n# b = \n");
    assertThatThrownBy(() -> InlineScriptMetadata.read(script)).hasMessageContaining("tool.py:4");
  }

  @ParameterizedTest
  @ValueSource(strings = {"environment.yml", "conda-lock.yml", "pixi.lock", "pixi.toml"})
  void rejectsCondaAndPixiDependencyFilesAsUnsupported(String name) throws IOException {
    Path file = Files.createFile(folder.resolve(name));
    assertThatThrownBy(() -> ProjectDependencyFiles.resolveDependencyFile(file))
        .hasMessageContaining("conda and pixi files are not supported");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# /// script\n%s# /// \n",
        "# /// script \n%s# ///\n",
        "#/// script\n%s# ///\n",
        "# /// script\n\n%s# ///\n",
        "# /// script\n%s",
        "%s# /// script\n# ///\n",
        "# /// script\n# ///\n# [tool.asaman.packages.a-b] # why\n",
        "# /// script\n# ///\n%s",
        "# /// script\n# ///\n\n# /// script\n%s# ///\n",
        "# /// scrip\n%s# ///\n"
      })
  void rejectsSettingsOutsideValidMetadataBlock(String template) throws IOException {
    Path script =
        Files.writeString(
            folder.resolve("tool.py"),
            template.formatted("# [tool.asaman.verify]\n# strict = true\n"));
    assertThatThrownBy(() -> InlineScriptMetadata.read(script))
        .hasMessageFindingMatch("inline script metadata|a second `# /// script` block");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tool.py", "pyproject.toml", "asaman.toml"})
  void rejectsScriptOrTomlFileEncodedAsUtf16(String name) throws IOException {
    Files.writeString(
        folder.resolve(name), "# /// script\n# [tool.asaman]\n# ///\n", StandardCharsets.UTF_16);
    assertThatThrownBy(() -> ConfigReader.readForInput(folder.resolve("tool.py.lock"), _ -> {}))
        .hasMessageContaining("UTF-8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tool.py", "pyproject.toml", "asaman.toml"})
  void rejectsSettingsFileThatIsBrokenSymlink(String name) throws IOException {
    Files.createSymbolicLink(folder.resolve(name), Path.of("gone"));
    assertThatThrownBy(() -> ConfigReader.readForInput(folder.resolve("tool.py.lock"), _ -> {}))
        .hasMessageContaining(name);
  }
}
