package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RebuildRecipeFinderTest {
  private static final Map<String, Object> UPLOAD_METADATA =
      Map.of("upload-time", "2024-03-01T00:00:00Z", "core-metadata", false);

  /// Python code for a fake build backend whose output depends on the installed setuptools version.
  private static final String BACKEND_SCRIPT =
      """
      import os, shutil, setuptools
      def build_wheel(folder, config_settings=None, metadata_directory=None):
          name = "old-1-py3-none-any.whl"
          shutil.copy(os.path.join(list(setuptools.__path__)[0], "data"), os.path.join(folder, name))
          return name
      """;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the style is right, 60, 69, 'a,b', match, 1",
    "the style misleads, 69, 60, 'a,b', match, 2",
    "no tool has the style, 69, 68, 'a,b', match, 2",
    "requirements are in another order, 60, 69, 'b,a', repacked, 1"
  })
  void infersSetuptoolsVersionFromWheelMetadata(
      String title,
      String matchingVersion,
      String mismatchingVersion,
      String requires,
      String expectedResult,
      int expectedAttempts,
      @TempDir Path tempDir)
      throws IOException {
    try (PublishedWheelFixture fixture = new PublishedWheelFixture(tempDir)) {
      publishBuildDependency(fixture, "wheel", "0.37.1", new byte[0]);
      publishBuildDependency(
          fixture, "setuptools", matchingVersion, createLegacyWheel("UNKNOWN", requires));
      publishBuildDependency(
          fixture, "setuptools", mismatchingVersion, createLegacyWheel("any", requires));
      Path sdist =
          new SdistBuilder("old", "1")
              .file(
                  "pyproject.toml",
                  "[build-system]\nrequires = ['setuptools', 'wheel']\nbuild-backend = 'own'\nbackend-path = ['backend']\n")
              .file("backend/own.py", BACKEND_SCRIPT)
              .write(tempDir);
      fixture.index.add("old", "old-1.tar.gz", Files.readAllBytes(sdist), UPLOAD_METADATA);
      fixture.index.add(
          "old",
          "old-1-py3-none-any.whl",
          createLegacyWheel("UNKNOWN", "a,b"),
          Map.of("upload-time", "2024-03-02T00:00:00Z"));
      CliTestRunner.Result verifyResult = fixture.verify("old==1");
      assertThat(fixture.readFirstResult().path("result").asString())
          .as(verifyResult.out())
          .isEqualTo(expectedResult);
      assertThat(fixture.readFirstResult().path("tries").asInt())
          .as(title)
          .isEqualTo(expectedAttempts);
    }
  }

  private static void publishBuildDependency(
      PublishedWheelFixture fixture, String name, String version, byte[] data) {
    fixture.index.add(
        name,
        name + "-" + version + "-py3-none-any.whl",
        createWheel(name, version, "", data),
        UPLOAD_METADATA);
  }

  private static byte[] createLegacyWheel(String platform, String requires) {
    String fields = "Platform: " + platform + ("," + requires).replace(",", "\nRequires-Dist: ");
    return createWheel("old", "1", fields + "\n", new byte[0]);
  }

  private static byte[] createWheel(String name, String version, String fields, byte[] data) {
    String distInfoDir = name + "-" + version + ".dist-info/";
    String metadata = "Metadata-Version: 2.1\nName: " + name + "\nVersion: " + version + "\n";
    String wheelMetadata =
        "Wheel-Version: 1.0\nGenerator: bdist_wheel (0.37.1)\nRoot-Is-Purelib: true\nTag: py3-none-any\n";
    return PublishedWheelFixture.zip(
        Map.of(
            name + "/data",
            data,
            distInfoDir + "METADATA",
            (metadata + fields).getBytes(UTF_8),
            distInfoDir + "WHEEL",
            wheelMetadata.getBytes(UTF_8),
            distInfoDir + "RECORD",
            new byte[0]));
  }
}
