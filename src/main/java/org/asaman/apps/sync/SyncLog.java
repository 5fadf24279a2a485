package org.asaman.apps.sync;

import java.util.function.Consumer;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.output.RunMemory;

/// Takes what a sync says and changes. The messages of a run that had work must not come again, so
/// such a run is remembered only if it had no warning.
final class SyncLog implements Listener {
  private final RunMemory memory;
  private final Listener shown;
  private final Consumer<SyncChange> changes;
  private final boolean quiet;
  private volatile boolean worked;
  private volatile boolean warned;

  SyncLog(RunMemory memory, Listener shown, Consumer<SyncChange> changes, boolean quiet) {
    this.quiet = quiet;
    this.memory = memory;
    this.shown = shown;
    this.changes = changes;
  }

  /// Whether the user sees only errors.
  boolean isQuiet() {
    return quiet;
  }

  RunMemory memory() {
    return memory;
  }

  void report(SyncChange change) {
    worked = true;
    changes.accept(change);
  }

  @Override
  public void on(Event event) {
    if (event instanceof Event.Warning || event instanceof Event.Detail) {
      warned = true;
      memory.on(event);
      return;
    }
    if (event instanceof Event.Finished) {
      worked = true;
    }
    shown.on(event);
  }

  void finish(String summary) {
    if (!worked || !warned) {
      memory.keep(summary);
    }
  }
}
