package org.asaman.apps.sync;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
  private final Set<Event> said = ConcurrentHashMap.newKeySet();
  private final Set<String> built = ConcurrentHashMap.newKeySet();
  private volatile Listener other = _ -> {};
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

  /// For lines that hold only for this run.
  Listener unremembered() {
    return shown;
  }

  /// Passes the engine's events on to one more listener.
  void alsoTell(Listener listener) {
    other = listener;
  }

  /// Whether this run has built a package. A later attempt of `--fix` finds it in the cache.
  boolean wasBuilt(String subject) {
    return built.contains(subject);
  }

  @Override
  public void on(Event event) {
    if ((event instanceof Event.Note || event instanceof Event.Warning) && !said.add(event)) {
      return;
    }
    other.on(event);
    if (event instanceof Event.Warning || event instanceof Event.Detail) {
      warned = true;
      memory.on(event);
      return;
    }
    if (event instanceof Event.Finished(String subject, Event.Outcome outcome, _)) {
      worked = true;
      if (outcome == Event.Outcome.BUILT) {
        built.add(subject);
      }
    }
    shown.on(event);
  }

  void finish(String summary) {
    if (!worked || !warned) {
      memory.keep(summary);
    }
  }
}
