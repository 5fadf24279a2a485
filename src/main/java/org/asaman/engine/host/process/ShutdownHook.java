package org.asaman.engine.host.process;

import java.util.concurrent.CancellationException;

/// Runs an action if asaman stops while this is open, whichever thread opened it.
public final class ShutdownHook implements AutoCloseable {
  private final Thread hook;

  /// Registers the action.
  ///
  /// @throws CancellationException if asaman is stopping already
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
      // The action is under way.
    }
  }
}
