package org.asaman.host.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HostWaitTest {
  @Test
  void listsAHostOnlyWhileALongWaitLasts() throws Exception {
    String host = "slow.example.org";
    try (HostWait _ = HostWait.begin(host)) {
      assertThat(HostWait.listLong(Duration.ofHours(1))).doesNotContainKey(host);
      Thread.sleep(20);
      assertThat(HostWait.listLong(Duration.ofMillis(10))).containsKey(host);
    }
    assertThat(HostWait.listLong(Duration.ZERO)).doesNotContainKey(host);
  }
}
