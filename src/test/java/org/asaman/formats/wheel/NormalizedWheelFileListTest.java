package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class NormalizedWheelFileListTest {
  @Test
  void ignoresMissingGzFileIfWheelHasUncompressedVersion() {
    NormalizedWheelFileList publishedWheel =
        NormalizedWheelFileList.of(List.of("demo/a.json.gz", "demo/b.json.gz"));

    assertThat(NormalizedWheelFileList.of(List.of("demo/a.json")).findMissingPaths(publishedWheel))
        .containsExactly("demo/b.json.gz");
  }

  @Test
  void recognizesAbi3ModuleWithPlatformSuffix() {
    NormalizedWheelFileList builtWheel =
        NormalizedWheelFileList.of(List.of("stable.abi3-x86_64-linux-gnu.so"));

    assertThat(builtWheel.findMissingPaths(NormalizedWheelFileList.of(List.of("stable.abi3.so"))))
        .isEmpty();
    assertThat(NormalizedWheelFileList.needsPython315("stable.abi3-x86_64-linux-gnu.so")).isTrue();
    assertThat(NormalizedWheelFileList.needsPython315("stable.abi3.so")).isFalse();
  }

  @Test
  void wheelComparisonIgnoresInitPyInHeaderFolders() {
    NormalizedWheelFileList publishedWheel =
        NormalizedWheelFileList.of(
            List.of("lxml/includes/libxml/__init__.py", "lxml/html/__init__.py"));

    assertThat(NormalizedWheelFileList.of(List.of()).findMissingPaths(publishedWheel))
        .containsExactly("lxml/html/__init__.py");
  }
}
