package org.asaman.cli.terminal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.asaman.formats.problem.Message;
import org.asaman.host.process.ShutdownHook;

/// Lets a command clean up after Ctrl-C or SIGTERM. Interrupts the command's thread, and delays the
/// JVM's exit until this handler is closed, for at most 20 seconds.
public final class InterruptSignalHandler implements AutoCloseable {
  private static final long CLEANUP_TIMEOUT_SECONDS = 20;

  private final CompletableFuture<Boolean> cleanupFinished = new CompletableFuture<>();
  private final ShutdownHook shutdownHook;

  /// Installs a handler that interrupts the calling thread.
  public InterruptSignalHandler(Console console) {
    Thread ownerThread = Thread.currentThread();
    shutdownHook =
        new ShutdownHook(() -> {
          console.note(Message.of("interrupted, but finished work is kept for next time"));
          ownerThread.interrupt();
          boolean _ =
              cleanupFinished
                  .completeOnTimeout(false, CLEANUP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                  .join();
        });
  }

  @Override
  public void close() {
    boolean _ = cleanupFinished.complete(true);
    shutdownHook.close();
  }
}
