package org.asaman.proof.same;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.asaman.proof.check.rebuild.VerificationStagesFixture;
import org.asaman.proof.tree.WheelFileTree;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WheelInstallPathCollisionTest {
  @TempDir Path folder;

  private List<WheelInstallPathCollision> clashes(String platform, String first, String second)
      throws IOException {
    Map<String, String> files = new LinkedHashMap<>();
    files.put(first, "1");
    files.put(second, "2");
    try (WheelFileTree wheel =
        new WheelFileTree(
            "d-1-py3-none-" + platform + ".whl",
            VerificationStagesFixture.zip(folder, "", files))) {
      return WheelInstallPathCollision.in(wheel);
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
  void namesBothMembersInTheirOrder(String one, String other) throws IOException {
    assertThat(clashes("any", one, other))
        .containsExactly(new WheelInstallPathCollision(one, other));
    assertThat(clashes("linux_x86_64", other, one))
        .containsExactly(new WheelInstallPathCollision(other, one));
  }

  @ParameterizedTest
  @CsvSource({
    "a, d-1.data/purelib/A",
    "a/b, a./b.",
    "a, d-1.data/data/Lib/site-packages/a",
    "d-1.data/scripts/a, d-1.data/data/Scripts/a"
  })
  void onlyLinuxTellsTheseApart(String one, String other) throws IOException {
    assertThat(clashes("any", one, other)).hasSize(1);
    assertThat(clashes("linux_x86_64", one, other)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "a, d-1.data/data/a",
    "scripts/a, d-1.data/scripts/a",
    "a, d/d-1.data/purelib/a",
    "d-1.data/data/include/x/a, d-1.data/data/include/y/a"
  })
  void allowsOneNameInTwoPlaces(String one, String other) throws IOException {
    assertThat(clashes("any", one, other)).isEmpty();
  }
}
