package org.asaman.proof.compare;

/// Keeps a long run small. The JVM's serial collector lets the heap grow to its limit before it
/// frees what is done: the lists of archives, and the copies of large modules.
public final class JvmHeapTrimmer {
  private static final long MIN_GROWTH_BYTES = 64L << 20;
  private static long usedBytesAfterLastGc;

  private JvmHeapTrimmer() {}

  /// Call it between two pieces of work.
  public static synchronized void trim() {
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
