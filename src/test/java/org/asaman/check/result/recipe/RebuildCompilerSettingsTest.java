package org.asaman.check.result.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.tomlj.Toml;
import org.tomlj.TomlTable;

final class RebuildCompilerSettingsTest {
  private static RebuildCompilerSettings loadSettingsFromLock(String lockName) throws IOException {
    String lock = Files.readString(Path.of("src/test/frozen", lockName + ".toml"));
    TomlTable toolchain = Toml.parse(lock).getTableOrEmpty("toolchain");
    return new RebuildCompilerSettings(
        toolchain.getString("spec"),
        toolchain.getArrayOrEmpty("packages").toList().stream().map(Object::toString).toList(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of());
  }

  @Test
  void rejectsCompilerToolchainThatIncludesPythonInterpreter() throws IOException {
    assertThat(loadSettingsFromLock("compilers").parseToolchain()).isPresent();
    assertThatThrownBy(() -> loadSettingsFromLock("hermetic"))
        .hasMessageContaining("may select a Python");
  }
}
