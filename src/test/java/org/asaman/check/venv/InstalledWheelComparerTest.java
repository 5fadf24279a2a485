package org.asaman.check.venv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.requirements.Release;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledWheelComparerTest {
  @Test
  void detectsModifiedInstalledFileDespiteForgedRecordHash(@TempDir Path tempDir)
      throws IOException {
    byte[] recordBytes =
        "a.py,sha256=1500WKWId82OSMGOuvTCe51cGpy1372sdpp6IdihAi4,7\n"
            .getBytes(StandardCharsets.UTF_8);
    Path wheelFile = tempDir.resolve("a-1-py3-none-any.whl");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(wheelFile))) {
      zip.putNextEntry(new ZipEntry("a.py"));
      zip.write("packed".getBytes(StandardCharsets.UTF_8));
      zip.putNextEntry(new ZipEntry("a-1.dist-info/RECORD"));
      zip.write(recordBytes);
    }
    Path sitePackages = tempDir.resolve("lib/python3.14/site-packages");
    Files.write(
        Files.createDirectories(sitePackages.resolve("a-1.dist-info")).resolve("RECORD"),
        recordBytes);
    Release release = Release.parse("a==1");
    WheelFileHashes wheelHashes = WheelFileHashes.read(release, wheelFile);

    Files.writeString(sitePackages.resolve("a.py"), "claimed");
    assertThat(
            new InstalledWheelComparer(VirtualEnvironment.of(tempDir), release, wheelHashes)
                .differenceCount())
        .isOne();

    // Delete the wheel, to prove that comparing an unchanged file does not read the archive again.
    Files.writeString(sitePackages.resolve("a.py"), "packed");
    Files.delete(wheelFile);
    assertThat(
            new InstalledWheelComparer(VirtualEnvironment.of(tempDir), release, wheelHashes)
                .differenceCount())
        .isZero();
  }
}
