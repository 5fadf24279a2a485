package org.asaman.apps.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import org.asaman.engine.service.event.ProgressEvent;
import org.junit.jupiter.api.Test;

final class RunningTaskTrackerTest {
  private static final String NUMPY = "numpy 2";
  private final AtomicLong now = new AtomicLong();
  private final RunningTaskTracker work = new RunningTaskTracker(now::get);

  private String after(int seconds, ProgressEvent event) {
    now.addAndGet(Duration.ofSeconds(seconds).toNanos());
    work.on(event);
    RunningTaskTracker.Row row = work.rows().iterator().next();
    return row.phase() + row.estimate();
  }

  private static ProgressEvent step(int done, int total) {
    return new ProgressEvent.BuildProgress(NUMPY, done, OptionalInt.of(total));
  }

  @Test
  void onlyRisingCountsGiveAnEstimate() {
    assertThat(after(0, new ProgressEvent.Phase(NUMPY, "build"))).isEqualTo("build");
    assertThat(after(90, step(1, 301))).isEqualTo("build 1/301");
    assertThat(after(60, step(61, 301))).isEqualTo("build 61/301, about 4m left");
    assertThat(after(600, step(61, 301))).isEqualTo("build 61/301");
    assertThat(after(1, step(1, 5))).isEqualTo("build 1/5");
    assertThat(after(1, new ProgressEvent.Phase(NUMPY, "repair"))).isEqualTo("repair");
  }

  @Test
  void anEarlierBuildGivesAnEstimateUntilItsTimeHasPassed() {
    work.on(new ProgressEvent.Phase(NUMPY, "build"));

    assertThat(after(0, new ProgressEvent.DurationEstimate(NUMPY, Duration.ofMinutes(5))))
        .isEqualTo("build, about 5m left");
    assertThat(after(301, new ProgressEvent.BuildProgress(NUMPY, 7, OptionalInt.empty())))
        .isEqualTo("build 7");
  }
}
