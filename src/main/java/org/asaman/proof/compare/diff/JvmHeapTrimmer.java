package org.asaman.proof.compare.diff;

/// Triggers garbage collection to keep memory use low in long runs. Without this, the JVM's serial
/// collector keeps large unused objects until the heap reaches its maximum size.
public final class JvmHeapTrimmer {
  private static final long MIN_GROWTH_BYTES = 64L << 20;
  private static long usedBytesAfterLastGc;

  private JvmHeapTrimmer() {}

  /// Runs the garbage collector if heap use has grown substantially. Call this between
  /// memory-intensive tasks, such as after verifying each wheel.
  public static synchronized void collectGarbageIfHeapGrew() {
    if (usedHeapBytes()
        > usedBytesAfterLastGc + Math.max(MIN_GROWTH_BYTES, usedBytesAfterLastGc / 2)) {
      System.gc();
      usedBytesAfterLastGc = usedHeapBytes();
    }
  }

  private static long usedHeapBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
