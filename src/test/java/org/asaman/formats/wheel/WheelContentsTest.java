package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class WheelContentsTest {
  @Test
  void dataThatThePublisherPackedIsNotMissing() {
    WheelContents published = WheelContents.of(List.of("demo/a.json.gz", "demo/b.json.gz"));

    assertThat(WheelContents.of(List.of("demo/a.json")).lacks(published))
        .containsExactly("demo/b.json.gz");
  }

  @Test
  void aStableModuleMayHaveThePlatformInItsName() {
    WheelContents ours = WheelContents.of(List.of("stable.abi3-x86_64-linux-gnu.so"));

    assertThat(ours.lacks(WheelContents.of(List.of("stable.abi3.so")))).isEmpty();
    assertThat(WheelContents.needsPython315("stable.abi3-x86_64-linux-gnu.so")).isTrue();
    assertThat(WheelContents.needsPython315("stable.abi3.so")).isFalse();
  }

  @Test
  void theMarkersOfHeaderFoldersAreNoModules() {
    WheelContents published =
        WheelContents.of(List.of("lxml/includes/libxml/__init__.py", "lxml/html/__init__.py"));

    assertThat(WheelContents.of(List.of()).lacks(published))
        .containsExactly("lxml/html/__init__.py");
  }
}
