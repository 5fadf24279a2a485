package org.asaman.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import org.asaman.host.event.ProgressEvent;
import org.junit.jupiter.api.Test;

final class RunningTaskTrackerTest {
  private static final String NUMPY = "numpy 2";
  private final AtomicLong nowNanos = new AtomicLong();
  private final RunningTaskTracker tracker = new RunningTaskTracker(nowNanos::get);

  private String advanceClockAndSend(int seconds, ProgressEvent event) {
    nowNanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    tracker.onEvent(event);
    RunningTaskTracker.RunningTask task = tracker.runningTasks().iterator().next();
    return task.formatPhase() + task.formatRemainingTime();
  }

  private static ProgressEvent createProgressEvent(int completedSteps, int totalSteps) {
    return new ProgressEvent.BuildProgress(NUMPY, completedSteps, OptionalInt.of(totalSteps));
  }

  @Test
  void hidesRemainingTimeEstimateWhenBuildStalls() {
    assertThat(advanceClockAndSend(0, new ProgressEvent.Phase(NUMPY, "build"))).isEqualTo("build");
    assertThat(advanceClockAndSend(90, createProgressEvent(1, 301))).isEqualTo("build step 1/301");
    assertThat(advanceClockAndSend(60, createProgressEvent(61, 301)))
        .isEqualTo("build step 61/301, about 4m left");
    assertThat(advanceClockAndSend(600, createProgressEvent(61, 301)))
        .isEqualTo("build step 61/301");
    assertThat(advanceClockAndSend(1, createProgressEvent(1, 5))).isEqualTo("build step 1/5");
    assertThat(advanceClockAndSend(1, new ProgressEvent.Phase(NUMPY, "repair")))
        .isEqualTo("repair");
  }

  @Test
  void estimatesRemainingTimeFromPreviousBuildDuration() {
    tracker.onEvent(new ProgressEvent.Phase(NUMPY, "build"));

    assertThat(
            advanceClockAndSend(
                0, new ProgressEvent.DurationEstimate(NUMPY, Duration.ofMinutes(5))))
        .isEqualTo("build, about 5m left");
    assertThat(
            advanceClockAndSend(
                301, new ProgressEvent.BuildProgress(NUMPY, 7, OptionalInt.empty())))
        .isEqualTo("build step 7");
  }
}
