package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The second try goes to the recipe that explains what differed in the first.
final class RebuildRecipeOrderTest {
  private static final String WHEEL = "fast-1.0-py3-none-any.whl";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          if os.getenv('USE_SPEEDUPS'): files['_fast.so'] = 'code' | files['_fast.so'] = 'code'
          files['_version.py'] = os.environ['SOURCE_DATE_EPOCH']   | files['_version.py'] = '1704067201'
          """)
  void matchesInTwoTries(String source, String publisher) throws IOException {
    try (var world = new PublishedWheelFixture(folder)) {
      Path raw = folder.resolve("published");
      var built = world.run("-s", sdist(publisher).toString(), "--raw", "-o", raw.toString());
      assertThat(built.exitCode()).as(built.err()).isZero();
      Map<String, Object> uploaded = Map.of("upload-time", "2024-03-01T00:00:00Z");
      world.index.add("fast", WHEEL, Files.readAllBytes(raw.resolve(WHEEL)), uploaded);
      world.index.add("fast", "fast-1.0.tar.gz", Files.readAllBytes(sdist(source)), uploaded);

      var result = world.verify("fast==1.0", "--tries", "2");

      assertThat(world.result().path("result").asString()).as(result.out()).isEqualTo("match");
      assertThat(world.result().path("tries").asInt()).isEqualTo(2);
    }
  }

  private Path sdist(String line) {
    var sdist = new SdistBuilder("fast", "1.0").file("setup.py", "SWITCH = 'USE_SPEEDUPS'\n");
    String backend =
        sdist
            .files()
            .getOrDefault("backend/own.py", "")
            .replace("record = \"\"", line + "\n    record = \"\"")
            .replace("writestr(path,", "writestr(zipfile.ZipInfo(path, (2024, 1, 1, 0, 0, 0)),");
    return sdist.file("backend/own.py", backend).write(folder);
  }
}
