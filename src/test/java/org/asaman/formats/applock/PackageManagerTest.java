package org.asaman.formats.applock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PackageManagerTest {
  @ParameterizedTest
  @CsvSource({"pdm, PDM", "pipenv, PIPENV", "uv, PIP", "pip, PIP"})
  void detectsManagerFromCreatedByKeyInPylockToml(
      String createdBy, PackageManager expectedManager, @TempDir Path folder) throws IOException {
    Path lock =
        Files.writeString(folder.resolve("pylock.toml"), "created-by = \"" + createdBy + "\"\n");

    assertThat(PackageManager.ownerOf(lock)).isEqualTo(expectedManager);
  }
}
