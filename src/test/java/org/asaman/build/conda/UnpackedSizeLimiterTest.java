package org.asaman.build.conda;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.asaman.host.pins.CondaPackage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnpackedSizeLimiterTest {
  private static final CondaPackage PACKAGE =
      CondaPackage.parse("noarch/a-1-0.conda 1 sha256:" + "0".repeat(64));

  @TempDir Path folder;

  private void writeSparseFile(long bytes) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(folder.resolve("sparse").toFile(), "rw")) {
      file.setLength(bytes);
    }
  }

  @Test
  void rejectsOversizedPackage() throws IOException {
    writeSparseFile((2L << 30) + 1);
    assertThatThrownBy(() -> new UnpackedSizeLimiter().check(PACKAGE, folder))
        .hasMessageStartingWith("a-1-0.conda: the conda package is too large to unpack");
  }

  @Test
  void rejectsPackagesExceedingTotalSizeLimit() throws IOException {
    writeSparseFile(2_000_000_000L);
    UnpackedSizeLimiter limiter = new UnpackedSizeLimiter();
    for (int i = 0; i < 4; i++) {
      limiter.add(PACKAGE, folder);
    }
    assertThatThrownBy(() -> limiter.add(PACKAGE, folder)).hasMessageContaining("8 GiB in total");
  }
}
