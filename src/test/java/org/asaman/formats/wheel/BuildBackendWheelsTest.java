package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.requirements.ProjectName;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Validates sample wheels built by setuptools, flit and other common backends. The script
/// `real/make.sh` regenerates them.
class BuildBackendWheelsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"setuptools", "flit", "hatchling", "poetry", "pdm", "uv"})
  void acceptsWheelsFromCommonBackends(String backend) throws Exception {
    try (ValidatedWheel wheel =
        ValidatedWheel.open(copySampleWheel(backend), ArchiveLimits.DEFAULT)) {
      assertThat(wheel.name().name()).isEqualTo(ProjectName.of("by-" + backend));
      assertThat(wheel.isPure()).isTrue();
      assertThat(wheel.warnings()).isEmpty();

      CanonicalWheel canonicalWheel =
          CanonicalWheel.write(wheel, folder.resolve("out"), 1309379017);

      assertThat(canonicalWheel.changes()).extracting(WheelNormalization::id).contains("times");
      assertThat(
              TestPythonScriptRunner.run(
                  WheelTestResources.text("upload_rules.py"), new byte[0], canonicalWheel.file()))
          .isEmpty();
    }
  }

  private Path copySampleWheel(String backend) throws IOException {
    String name = "by_" + backend + "-1.0-py3-none-any.whl";
    return Files.write(folder.resolve(name), WheelTestResources.bytes("real/" + name));
  }
}
