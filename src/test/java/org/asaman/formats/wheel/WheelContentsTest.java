package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class WheelContentsTest {
  @Test
  void matchesGzippedDataToUncompressedFile() {
    WheelContents publishedWheel = WheelContents.of(List.of("demo/a.json.gz", "demo/b.json.gz"));

    assertThat(WheelContents.of(List.of("demo/a.json")).findMissingPaths(publishedWheel))
        .containsExactly("demo/b.json.gz");
  }

  @Test
  void recognizesAbi3ModuleWithPlatformSuffix() {
    WheelContents builtWheel = WheelContents.of(List.of("stable.abi3-x86_64-linux-gnu.so"));

    assertThat(builtWheel.findMissingPaths(WheelContents.of(List.of("stable.abi3.so")))).isEmpty();
    assertThat(WheelContents.needsPython315("stable.abi3-x86_64-linux-gnu.so")).isTrue();
    assertThat(WheelContents.needsPython315("stable.abi3.so")).isFalse();
  }

  @Test
  void ignoresInitFilesInHeaderFolders() {
    WheelContents publishedWheel =
        WheelContents.of(List.of("lxml/includes/libxml/__init__.py", "lxml/html/__init__.py"));

    assertThat(WheelContents.of(List.of()).findMissingPaths(publishedWheel))
        .containsExactly("lxml/html/__init__.py");
  }
}
