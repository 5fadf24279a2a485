package org.asaman.host.concurrent;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Divides the compilers that this machine can run at once evenly among the running builds. A share
/// grows when other builds end, so the last build gets every processor.
///
/// A build only learns its share, and cannot ask for more. So builds have no channel to each other.
public final class ProcessorBudget {
  private static final long COMPILER_MEMORY_BYTES = 900L << 20;

  /// A share is sent as one byte.
  private static final int MAX_SHARE = 255;

  private final Supplier<Integer> slots;
  private final List<Share> shares = new ArrayList<>();

  /// Creates a budget of `slots` compilers, which is first counted when a build needs its share.
  public ProcessorBudget(Supplier<Integer> slots) {
    this.slots = slots;
  }

  /// Returns how many compilers this machine has both processors and memory for.
  public static int countCompilerSlots() {
    return Math.clamp(countCompilersThatFitMemory(), 1, Runtime.getRuntime().availableProcessors());
  }

  public static long countCompilersThatFitMemory() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize()
        / COMPILER_MEMORY_BYTES;
  }

  /// Adds a build. Close the result when the build ends.
  public synchronized Share join() {
    Share share = new Share();
    shares.add(share);
    notifyAll();
    return share;
  }

  private synchronized void leave(Share share) {
    shares.remove(share);
    notifyAll();
  }

  /// Blocks until the size of a share differs from `knownSize`. Returns 0 for a closed share.
  private synchronized int awaitChange(Share share, int knownSize) throws InterruptedException {
    while (shares.contains(share) && sizeOf(share) == knownSize) {
      wait();
    }
    return shares.contains(share) ? sizeOf(share) : 0;
  }

  /// The oldest builds get what an even division leaves over, as the longest builds start first.
  private int sizeOf(Share share) {
    int extra = shares.indexOf(share) < slots.get() % shares.size() ? 1 : 0;
    return Math.clamp((long) slots.get() / shares.size() + extra, 1, MAX_SHARE);
  }

  /// The part of the budget that belongs to one running build.
  public final class Share implements AutoCloseable {
    private Share() {}

    /// Writes the size of this share as one byte, now and after each change. Closes the stream when
    /// the share is closed.
    ///
    /// This uses a thread of its own, because an untrusted build can make a write block.
    public void reportTo(OutputStream stream) {
      Thread.ofPlatform().daemon().start(() -> writeChanges(stream));
    }

    private void writeChanges(OutputStream stream) {
      try (stream) {
        for (int size = awaitChange(this, 0); size > 0; size = awaitChange(this, size)) {
          stream.write(size);
          stream.flush();
        }
      } catch (IOException | InterruptedException _) {
        // The build has ended, or does not read its input.
      }
    }

    @Override
    public void close() {
      leave(this);
    }
  }
}
