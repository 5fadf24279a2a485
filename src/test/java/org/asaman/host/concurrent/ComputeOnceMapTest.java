package org.asaman.host.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ComputeOnceMapTest {
  private final ComputeOnceMap<String, Integer> map = new ComputeOnceMap<>();
  private final AtomicInteger callCount = new AtomicInteger();

  @Test
  void computesOncePerKey() {
    assertThat(map.get("a", callCount::incrementAndGet)).isEqualTo(1);
    assertThat(map.get("a", callCount::incrementAndGet)).isEqualTo(1);
    assertThat(map.get("b", callCount::incrementAndGet)).isEqualTo(2);
  }

  @Test
  void cachesFailures() {
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() ->
              map.get(
                  "a",
                  () -> {
                    throw new IllegalArgumentException("run " + callCount.incrementAndGet());
                  }))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("run 1");
    }
  }

  @Test
  void retriesWhenComputingThreadIsInterrupted() throws Exception {
    CountDownLatch startLatch = new CountDownLatch(1);
    FutureTask<Integer> firstCall =
        new FutureTask<>(() ->
            map.get(
                "a",
                () -> {
                  startLatch.countDown();
                  try {
                    new CountDownLatch(1).await();
                    return -1;
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                    throw new CancellationException();
                  }
                }));
    Thread computingThread = Thread.ofVirtual().start(firstCall);
    startLatch.await();
    FutureTask<Integer> secondCall = new FutureTask<>(() -> map.get("a", () -> 7));
    Thread waitingThread = Thread.ofVirtual().start(secondCall);
    while (waitingThread.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }

    computingThread.interrupt();

    assertThatThrownBy(firstCall::get).hasCauseInstanceOf(CancellationException.class);
    assertThat(secondCall.get()).isEqualTo(7);
  }
}
