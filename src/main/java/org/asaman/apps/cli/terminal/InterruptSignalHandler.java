package org.asaman.apps.cli.terminal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.asaman.formats.problem.Message;

/// Interrupts the thread that created this handler on Ctrl-C or SIGTERM. The JVM then waits up to
/// 20 seconds for the thread to clean up and close the handler.
public final class InterruptSignalHandler implements AutoCloseable {
  private static final long CLEANUP_TIMEOUT_SECONDS = 20;

  private final CompletableFuture<Boolean> cleanupFinished = new CompletableFuture<>();
  private final Thread shutdownHook;

  public InterruptSignalHandler(Console console) {
    Thread ownerThread = Thread.currentThread();
    shutdownHook =
        new Thread(() -> {
          console.note(Message.of("interrupted, but finished work is kept for next time"));
          ownerThread.interrupt();
          boolean _ =
              cleanupFinished
                  .completeOnTimeout(false, CLEANUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                  .join();
        });
    Runtime.getRuntime().addShutdownHook(shutdownHook);
  }

  @Override
  public void close() {
    boolean _ = cleanupFinished.complete(true);
    try {
      boolean _ = Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException _) {
      // The JVM is already shutting down, so the hook cannot be removed.
    }
  }
}
