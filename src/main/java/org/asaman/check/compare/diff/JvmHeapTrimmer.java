package org.asaman.check.compare.diff;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Triggers garbage collection to keep memory use low in long runs. Without this, the JVM's serial
/// collector keeps large unused objects until the heap reaches its maximum size.
public final class JvmHeapTrimmer {
  private static final long MIN_GROWTH_BYTES = 64L << 20;
  private static final long MIN_PERIODIC_GROWTH_BYTES = 40L << 20;
  private static final long PERIOD_MILLIS = 100;
  private static long usedBytesAfterLastGc;

  private JvmHeapTrimmer() {}

  /// Runs the garbage collector if heap use has grown substantially. Call this between
  /// memory-intensive tasks, such as after verifying each wheel.
  public static void collectGarbageIfHeapGrew() {
    collectGarbageIfHeapGrew(MIN_GROWTH_BYTES);
  }

  /// Starts a thread that runs the garbage collector whenever the heap has grown, until the caller
  /// closes the returned executor. Use this for long tasks that produce a lot of garbage.
  public static ExecutorService startTrimming() {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("heap trimmer").factory());
    Future<?> _ =
        timer.scheduleWithFixedDelay(
            () -> collectGarbageIfHeapGrew(MIN_PERIODIC_GROWTH_BYTES),
            PERIOD_MILLIS,
            PERIOD_MILLIS,
            TimeUnit.MILLISECONDS);
    return timer;
  }

  private static synchronized void collectGarbageIfHeapGrew(long minGrowthBytes) {
    if (usedHeapBytes()
        > usedBytesAfterLastGc + Math.max(minGrowthBytes, usedBytesAfterLastGc / 2)) {
      System.gc();
      usedBytesAfterLastGc = usedHeapBytes();
    }
  }

  private static long usedHeapBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
