package org.asaman.build.steps.scheduler;

import java.time.Duration;
import java.util.Comparator;

/// What [TaskScheduler] knows about the cost of a build before it starts.
///
/// @param compileTime zero if the build compiles nothing
/// @param weight breaks ties between equal compile times. A higher weight means a slower build
/// @param isMultiCore true if the build uses all CPU cores
record TaskEstimate(Duration compileTime, long weight, boolean isMultiCore) {
  static final Comparator<TaskEstimate> BY_COST =
      Comparator.comparing(TaskEstimate::compileTime).thenComparingLong(TaskEstimate::weight);

  boolean compiles() {
    return compileTime.isPositive();
  }
}
