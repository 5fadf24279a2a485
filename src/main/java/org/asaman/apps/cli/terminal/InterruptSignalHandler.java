package org.asaman.apps.cli.terminal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.asaman.formats.problem.Message;

/// While open, Ctrl-C and SIGTERM interrupt the thread that opened it, and wait until it has ended
/// and tidied what it started.
public final class InterruptSignalHandler implements AutoCloseable {
  private static final long CLEANUP_TIMEOUT_SECONDS = 20;

  private final CompletableFuture<Boolean> cleanupFinished = new CompletableFuture<>();
  private final Thread shutdownHook;

  public InterruptSignalHandler(Console console) {
    Thread ownerThread = Thread.currentThread();
    shutdownHook =
        new Thread(() -> {
          console.printMessage(Message.of("interrupted; what was finished is kept"));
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
      // The program is ending already.
    }
  }
}
