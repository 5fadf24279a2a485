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
}
