package org.asaman.proof.compare;

/// Keeps a long run small. The JVM's serial collector lets the heap grow to its limit before it
/// frees what is done: the lists of archives, and the copies of large modules.
public final class JvmHeapTrimmer {
  private static final long SLACK = 64L << 20;
  private static long live;

  private JvmHeapTrimmer() {}

  /// Call it between two pieces of work.
  public static synchronized void trim() {
    if (used() > live + Math.max(SLACK, live / 2)) {
      System.gc();
      live = used();
    }
  }

  private static long used() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
