package org.asaman.proof.check.update;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GeneratedDataTest {
  @TempDir Path directory;

  @Test
  void excludesFilesThatPythonOrAShellMayRun() throws IOException {
    try (WheelFileTree wheel =
        createWheel(
            "a.js",
            "a.pyi",
            "a.html",
            "a.json",
            "{{a}}.html",
            "sitecustomize/a.js",
            ".data/scripts/a.js",
            ".data/data/bin/a.js")) {
      assertThat(wheel.paths())
          .filteredOn(path -> GeneratedData.isAsset(wheel, path))
          .containsExactly("a.html", "a.js", "a.pyi");
    }
  }

  @Test
  void coversOnlyDirectoriesThatHadTheSameKind() throws IOException {
    Optional<AssetKind> script = Optional.of(AssetKind.SCRIPT);
    try (WheelFileTree old =
            createWheel(
                "a.js",
                "mixed/a.js",
                "mixed/a.py",
                "demo/a.py",
                "demo/static/1f/a.js",
                "images/a.png");
        WheelFileTree update =
            createWheel(
                "b.js",
                "new/b.js",
                "mixed/b.js",
                "demo/b.js",
                "demo/static/9c/b.js",
                "images/b.js")) {
      GeneratedData assets =
          new GeneratedData(
              old,
              Map.of(
                  "a.js",
                  script,
                  "mixed/a.js",
                  script,
                  "demo/static/1f/a.js",
                  script,
                  "images/a.png",
                  Optional.of(AssetKind.MEDIA)));
      assertThat(update.paths())
          .filteredOn(path -> assets.covers(update, path))
          .containsExactly("b.js", "demo/static/9c/b.js", "mixed/b.js");
    }
  }

  /// Each file contains its own path.
  private WheelFileTree createWheel(String... paths) throws IOException {
    Path file = Files.createTempFile(directory, "demo", ".whl");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
      for (String path : paths) {
        out.putNextEntry(new ZipEntry(path));
        out.write(path.getBytes(UTF_8));
      }
    }
    return new WheelFileTree("demo.whl", file);
  }
}
