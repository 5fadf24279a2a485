package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.asaman.testing.Commands;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RebuildRecipeFinderTest {
  private static final Map<String, Object> UPLOADED =
      Map.of("upload-time", "2024-03-01T00:00:00Z", "core-metadata", false);

  /// Copies the wheel that the installed setuptools brings.
  private static final String BACKEND =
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
  void startsWithTheToolThatTheMetadataPointsTo(
      String title,
      String right,
      String wrong,
      String requires,
      String result,
      int tries,
      @TempDir Path folder)
      throws IOException {
    try (PublishedWheelFixture world = new PublishedWheelFixture(folder)) {
      addTool(world, "wheel", "0.37.1", new byte[0]);
      addTool(world, "setuptools", right, old("UNKNOWN", requires));
      addTool(world, "setuptools", wrong, old("any", requires));
      Path sdist =
          new SdistBuilder("old", "1")
              .file(
                  "pyproject.toml",
                  "[build-system]\nrequires = ['setuptools', 'wheel']\nbuild-backend = 'own'\nbackend-path = ['backend']\n")
              .file("backend/own.py", BACKEND)
              .write(folder);
      world.index.add("old", "old-1.tar.gz", Files.readAllBytes(sdist), UPLOADED);
      world.index.add(
          "old",
          "old-1-py3-none-any.whl",
          old("UNKNOWN", "a,b"),
          Map.of("upload-time", "2024-03-02T00:00:00Z"));
      Commands.Result run = world.verify("old==1");
      assertThat(world.result().path("result").asString()).as(run.out()).isEqualTo(result);
      assertThat(world.result().path("tries").asInt()).as(title).isEqualTo(tries);
    }
  }

  private static void addTool(
      PublishedWheelFixture world, String name, String version, byte[] data) {
    world.index.add(
        name, name + "-" + version + "-py3-none-any.whl", wheel(name, version, "", data), UPLOADED);
  }

  private static byte[] old(String platform, String requires) {
    String fields = "Platform: " + platform + ("," + requires).replace(",", "\nRequires-Dist: ");
    return wheel("old", "1", fields + "\n", new byte[0]);
  }

  private static byte[] wheel(String name, String version, String fields, byte[] data) {
    String info = name + "-" + version + ".dist-info/";
    String metadata = "Metadata-Version: 2.1\nName: " + name + "\nVersion: " + version + "\n";
    String wheel =
        "Wheel-Version: 1.0\nGenerator: bdist_wheel (0.37.1)\nRoot-Is-Purelib: true\nTag: py3-none-any\n";
    return PublishedWheelFixture.zip(
        Map.of(
            name + "/data",
            data,
            info + "METADATA",
            (metadata + fields).getBytes(UTF_8),
            info + "WHEEL",
            wheel.getBytes(UTF_8),
            info + "RECORD",
            new byte[0]));
  }
}
