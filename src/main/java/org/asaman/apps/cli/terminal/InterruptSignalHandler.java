package org.asaman.apps.cli.terminal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.asaman.formats.problem.Message;

/// While open, Ctrl-C and SIGTERM interrupt the thread that opened it, and wait until it has ended
/// and tidied what it started.
public final class InterruptSignalHandler implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 20;

  private final CompletableFuture<Boolean> tidied = new CompletableFuture<>();
  private final Thread hook;

  public InterruptSignalHandler(Console console) {
    Thread caller = Thread.currentThread();
    hook =
        new Thread(() -> {
          console.note(Message.of("interrupted; what was finished is kept"));
          caller.interrupt();
          boolean _ = tidied.completeOnTimeout(false, PATIENCE_SECONDS, TimeUnit.SECONDS).join();
        });
    Runtime.getRuntime().addShutdownHook(hook);
  }

  @Override
  public void close() {
    boolean _ = tidied.complete(true);
    try {
      boolean _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The program is ending already.
    }
  }
}
