package org.asaman.proof.check.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnloadedFilesTest {
  private static final String SHARE = "demo-1.0.data/data/share/";
  private static final String PAGE = ".TH DEMO 1\n";
  private static final String CODE = "import os\n";

  @TempDir Path directory;

  /// Returns the files that count as unloaded, in a wheel with nothing else but its `WHEEL` file.
  private List<String> find(Map<String, String> files) throws IOException {
    Path file = directory.resolve("demo-1.0-py3-none-any.whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      zip.putNextEntry(new ZipEntry("demo-1.0.dist-info/WHEEL"));
      for (Map.Entry<String, String> entry : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey()));
        zip.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
    try (WheelFileTree wheel = new WheelFileTree("demo-1.0-py3-none-any.whl", file)) {
      FileTreeWithRenamedPaths installed = wheel.toInstalledLayout(Release.parse("demo==1.0"));
      return installed.paths().stream()
          .filter(new UnloadedFiles(installed)::contains)
          .map(installed::originalPath)
          .toList();
    }
  }

  @Test
  void judgesDocumentsByPlaceAndContent() throws IOException {
    assertThat(
            find(
                Map.of(
                    SHARE + "man/man1/demo.1",
                    PAGE,
                    SHARE + "doc/demo/README.md",
                    "# Demo\n",
                    SHARE + "man/man1/code.1",
                    CODE,
                    SHARE + "man/man1/command.1",
                    PAGE + ".sy true\n",
                    SHARE + "man/man1/demo.pth",
                    PAGE,
                    SHARE + "doc/demo/code.md",
                    CODE,
                    SHARE + "jupyter/README.md",
                    "# Demo\n",
                    "demo/share/man/man1/demo.1",
                    PAGE,
                    "demo-1.0.data/scripts/man/man1/demo.1",
                    PAGE)))
        .containsExactlyInAnyOrder(SHARE + "man/man1/demo.1", SHARE + "doc/demo/README.md");
  }

  @Test
  void findsOnlyDeclarationsAndTextAmongStubs() throws IOException {
    assertThat(
            find(
                Map.of(
                    "demo-stubs/METADATA.toml", "version = '1.*'\n",
                    "demo-stubs/a.pyi", "a: int\n",
                    "demo-stubs/b.pyi", "print(1)\n",
                    "demo-stubs/c.txt", CODE)))
        .containsExactly("demo-stubs/METADATA.toml", "demo-stubs/a.pyi");
  }

  @Test
  void countsFilesAmongStubsIfTheWheelHasCode() throws IOException {
    for (String path :
        List.of("demo-stubs/a.py", "demo.py", "a.pth", "demo-1.0.dist-info/entry_points.txt")) {
      assertThat(find(Map.of("demo-stubs/METADATA.toml", "a = 1\n", path, CODE))).isEmpty();
    }
  }
}
