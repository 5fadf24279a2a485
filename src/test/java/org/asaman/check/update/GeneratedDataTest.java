package org.asaman.check.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.check.compare.filetree.WheelFileTree;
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
              new TreeMap<>(
                  Map.of(
                      "a.js",
                      script,
                      "mixed/a.js",
                      script,
                      "demo/static/1f/a.js",
                      script,
                      "images/a.png",
                      Optional.of(AssetKind.MEDIA))),
              Set.of());
      assertThat(update.paths())
          .filteredOn(path -> assets.covers(update, path))
          .containsExactly("b.js", "demo/static/9c/b.js", "mixed/b.js");
    }
  }

  /// Each file contains its own path.
  private WheelFileTree createWheel(String... paths) throws IOException {
    return createWheel(Stream.of(paths).collect(Collectors.toMap(path -> path, path -> path)));
  }

  private WheelFileTree createWheel(Map<String, String> files) throws IOException {
    Path file = Files.createTempFile(directory, "demo", ".whl");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(file))) {
      for (Map.Entry<String, String> entry : files.entrySet()) {
        out.putNextEntry(new ZipEntry(entry.getKey()));
        out.write(entry.getValue().getBytes(StandardCharsets.ISO_8859_1));
      }
    }
    return new WheelFileTree("demo.whl", file);
  }

  @Test
  void coversOnlyPicklesThatLoadNothingNew() throws IOException {
    String decimal = "\u0080\2cdecimal\nDecimal\n.";
    try (WheelFileTree old = createWheel(Map.of("d/a.dat", "\u0080\2K\1.", "d/b.dat", decimal));
        WheelFileTree update =
            createWheel(
                Map.of(
                    "d/a.dat",
                    decimal,
                    "d/b.dat",
                    "\u0080\2K\2.",
                    "d/c.dat",
                    "\u0080\2cos\nsystem\n."))) {
      assertThat(old.paths())
          .filteredOn(path -> GeneratedData.canDoNothingNew(update, old, path))
          .containsExactly("d/b.dat");
      GeneratedData data = GeneratedData.of(old, old.paths().stream());
      assertThat(update.paths())
          .filteredOn(path -> data.covers(update, path))
          .containsExactly("d/a.dat", "d/b.dat");
    }
  }
}
