package org.asaman.check.compare.equivalence;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.rebuild.search.PackageComparisonFixture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WheelInstallPathCollisionTest {
  @TempDir Path tempDir;

  private List<WheelInstallPathCollision> findCollisions(
      String platform, String firstPath, String secondPath) throws IOException {
    Map<String, String> files = new LinkedHashMap<>();
    files.put(firstPath, "1");
    files.put(secondPath, "2");
    try (WheelFileTree wheel =
        new WheelFileTree(
            "d-1-py3-none-" + platform + ".whl",
            PackageComparisonFixture.writeZip(tempDir, "", files))) {
      return WheelInstallPathCollision.findAll(wheel);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "a, d-1.data/purelib/a",
    "d-1.data/platlib/a, d-1.data/purelib/a",
    "d-1.data/data/a, other.data/data/a",
    "d-1.dist-info/METADATA, d-1.data/platlib/d-1.dist-info/METADATA",
    "a, d-1.data/data/lib64/python3.13t/site-packages/a",
    "a, d-1.data/data/lib/python3/dist-packages/a",
    "a, d-1.data/data/lib/python/a",
    "d-1.data/data/lib/a, d-1.data/data/lib64/a",
    "d-1.data/scripts/a, d-1.data/data/bin/a",
    "d-1.data/headers/a, d-1.data/data/include/site/python3.11/d/a"
  })
  void reportsTwoWheelFilesThatInstallToSamePath(String firstPath, String secondPath)
      throws IOException {
    assertThat(findCollisions("any", firstPath, secondPath))
        .containsExactly(new WheelInstallPathCollision(firstPath, secondPath));
    assertThat(findCollisions("linux_x86_64", secondPath, firstPath))
        .containsExactly(new WheelInstallPathCollision(secondPath, firstPath));
  }

  @ParameterizedTest
  @CsvSource({
    "a, d-1.data/purelib/A",
    "a/b, a./b.",
    "a, d-1.data/data/Lib/site-packages/a",
    "d-1.data/scripts/a, d-1.data/data/Scripts/a"
  })
  void reportsPathsThatCollideOnWindowsInCrossPlatformWheel(String firstPath, String secondPath)
      throws IOException {
    assertThat(findCollisions("any", firstPath, secondPath)).hasSize(1);
    assertThat(findCollisions("linux_x86_64", firstPath, secondPath)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "a, d-1.data/data/a",
    "scripts/a, d-1.data/scripts/a",
    "a, d/d-1.data/purelib/a",
    "d-1.data/data/include/x/a, d-1.data/data/include/y/a"
  })
  void allowsSameFileNameInDifferentInstallDirectories(String firstPath, String secondPath)
      throws IOException {
    assertThat(findCollisions("any", firstPath, secondPath)).isEmpty();
  }
}
