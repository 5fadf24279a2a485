package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests verification of a wheel whose build dependencies need an older Python. For example,
/// python-dateutil 2.8.2 was built with a setuptools version that cannot run on Python 3.12.
class RebuildNeedsOlderPythonTest {
  @Test
  void suggestsOlderPythonWhenBuildDependencyCannotRun(@TempDir Path tempDir) throws IOException {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    try (FakeIndex index = new FakeIndex()) {
      // Version 1 of the build dependency `maker` fails to import. Version 2 runs, but generates
      // code that differs from the published wheel.
      index.add(
          "maker",
          "maker-1-py3-none-any.whl",
          createWheel("maker", "1", "import no_longer_in_python\n"),
          createUploadMetadata("2019"));
      index.add(
          "maker",
          "maker-2-py3-none-any.whl",
          createWheel("maker", "2", "line = 'new = 1'\n"),
          createUploadMetadata("2020"));
      Path sdist =
          new SdistBuilder("tool", "1")
              .file(
                  "pyproject.toml",
                  "[build-system]\nrequires = ['maker']\nbuild-backend = 'own'\nbackend-path = ['backend']\n")
              .appendToBackend(
                  "import maker\nwith open('module.py', 'w') as out: out.write(maker.line)\n")
              .write(tempDir);
      index.add("tool", "tool-1.tar.gz", Files.readAllBytes(sdist), createUploadMetadata("2019"));
      index.add(
          "tool",
          "tool-1-py3-none-any.whl",
          createWheel("tool", "1", "old = 1"),
          Map.of("upload-time", "2019-12-01T00:00:00Z"));
      CliTestRunner.Result result =
          new CliTestRunner(tempDir, Optional.of(index), PublishedWheelFixture::runAsaman)
              .run(
                  "verify",
                  "tool==1",
                  "--python",
                  PublishedWheelFixture.findPython(),
                  "--tries",
                  "2");
      assertThat(result.out())
          .contains("1 unknown", "as new as yours", "run:\n  uv python install 3.8");
      assertThat(result.exitCode()).isEqualTo(1);
    }
  }

  private static Map<String, Object> createUploadMetadata(String year) {
    return Map.of("upload-time", year + "-06-01T00:00:00Z", "core-metadata", false);
  }

  private static byte[] createWheel(String name, String version, String moduleSource) {
    String distInfoDir = name + "-" + version + ".dist-info/";
    return PublishedWheelFixture.zip(
        Map.of(
            name + ".py",
            moduleSource.getBytes(UTF_8),
            distInfoDir + "METADATA",
            "Metadata-Version: 2.1\nName: %s\nVersion: %s\n"
                .formatted(name, version)
                .getBytes(UTF_8),
            distInfoDir + "WHEEL",
            "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n".getBytes(UTF_8),
            distInfoDir + "RECORD",
            new byte[0]));
  }
}
