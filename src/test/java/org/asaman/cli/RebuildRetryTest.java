package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that `asaman verify` uses the differences found in its first rebuild to choose the build
/// settings for the second attempt.
final class RebuildRetryTest {
  private static final String WHEEL_FILE_NAME = "fast-1.0-py3-none-any.whl";

  @TempDir Path tempDir;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          if os.getenv('USE_SPEEDUPS'): files['_fast.so'] = '\\x7fELF' + '\\0' * 99 | files['_fast.so'] = '\\x7fELF' + '\\0' * 99
          files['_version.py'] = os.environ['SOURCE_DATE_EPOCH']                  | files['_version.py'] = '1704067201'
          """)
  void adjustsBuildSettingsAfterFirstRebuildDiffers(
      String sdistBackendLine, String publisherBackendLine) throws IOException {
    try (var fixture = new PublishedWheelFixture(tempDir)) {
      Path publishedWheelDir = tempDir.resolve("published");
      var buildResult =
          fixture.run(
              "-s",
              writeSdist(publisherBackendLine).toString(),
              "--raw",
              "-o",
              publishedWheelDir.toString());
      assertThat(buildResult.exitCode()).as(buildResult.err()).isZero();
      Map<String, Object> uploadMetadata = Map.of("upload-time", "2024-03-01T00:00:00Z");
      fixture.index.add(
          "fast",
          WHEEL_FILE_NAME,
          Files.readAllBytes(publishedWheelDir.resolve(WHEEL_FILE_NAME)),
          uploadMetadata);
      fixture.index.add(
          "fast",
          "fast-1.0.tar.gz",
          Files.readAllBytes(writeSdist(sdistBackendLine)),
          uploadMetadata);

      var result = fixture.verify("fast==1.0", "--tries", "2");

      assertThat(fixture.readFirstResult().path("result").asString())
          .as(result.out())
          .isEqualTo("match");
      assertThat(fixture.readFirstResult().path("tries").asInt()).isEqualTo(2);
    }
  }

  private Path writeSdist(String backendLine) {
    var sdist = new SdistBuilder("fast", "1.0").file("setup.py", "SWITCH = 'USE_SPEEDUPS'\n");
    String backend =
        sdist
            .files()
            .getOrDefault("backend/own.py", "")
            .replace("record = \"\"", backendLine + "\n    record = \"\"")
            .replace("writestr(path,", "writestr(zipfile.ZipInfo(path, (2024, 1, 1, 0, 0, 0)),");
    return sdist.file("backend/own.py", backend).write(tempDir);
  }
}
