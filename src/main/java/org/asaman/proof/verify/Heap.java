package org.asaman.proof.verify;

/// Keeps a long run small. The JVM's serial collector lets the heap grow to its limit before it
/// frees the lists of archives that are done.
final class Heap {
  private static final long SLACK = 64L << 20;
  private static long live;

  private Heap() {}

  /// Call it between two pieces of work.
  static synchronized void trim() {
    if (used() > live + Math.max(SLACK, live / 2)) {
      System.gc();
      live = used();
    }
  }

  private static long used() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
