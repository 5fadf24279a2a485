package org.asaman.host.process;

import java.util.concurrent.CancellationException;

/// A JVM shutdown hook that stays registered until [#close], for use with try-with-resources.
public final class ShutdownHook implements AutoCloseable {
  private final Thread hook;

  /// Registers `action` to run on JVM shutdown.
  ///
  /// @throws CancellationException if the JVM is already shutting down
  public ShutdownHook(Runnable action) {
    hook = new Thread(action);
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException _) {
      throw new CancellationException("asaman is stopping");
    }
  }

  @Override
  public void close() {
    try {
      boolean _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The JVM is already shutting down, so the hook can no longer be removed.
    }
  }
}
