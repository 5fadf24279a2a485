package org.asaman.sync.log;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.output.RunMemory;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.requirements.Release;

/// Receives the messages and changes of a sync, shows them, and records them for the "nothing
/// changed" shortcut.
public final class SyncLog implements Listener {
  private final RunMemory memory;
  private final Listener console;
  private final Consumer<SyncChange> changes;
  private final boolean quiet;
  private final Listener withoutRepeats = BuildService.once(this::show);
  private final Set<String> built = ConcurrentHashMap.newKeySet();
  private volatile Listener observer = _ -> {};
  private volatile boolean worked;
  private volatile boolean warned;

  public SyncLog(RunMemory memory, Listener console, Consumer<SyncChange> changes, boolean quiet) {
    this.memory = memory;
    this.console = console;
    this.changes = changes;
    this.quiet = quiet;
  }

  /// Whether the user sees only errors.
  public boolean isQuiet() {
    return quiet;
  }

  public RunMemory memory() {
    return memory;
  }

  public void report(SyncChange change) {
    worked = true;
    changes.accept(change);
  }

  /// Reports a change, and records the file's new state for the "nothing changed" shortcut.
  public void wrote(Path file, SyncChange change) {
    memory.wrote(file);
    report(change);
  }

  /// Returns the listener for messages that a later, unchanged run must not repeat.
  public Listener console() {
    return console;
  }

  /// Passes every event to one more listener.
  public void setObserver(Listener listener) {
    observer = listener;
  }

  /// Whether this run has built a package, though a later attempt of `--fix` found it in the cache.
  public boolean wasBuilt(Release release) {
    return built.contains(release.subject()) || built.contains(release.withoutLocal().subject());
  }

  @Override
  public void on(Event event) {
    withoutRepeats.on(event);
  }

  private void show(Event event) {
    observer.on(event);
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
    console.on(event);
  }

  /// Stores the summary, so that an unchanged run can end at once. A run with both changes and
  /// warnings is not stored, as those warnings must not be repeated.
  public void remember(String summary) {
    if (!worked || !warned) {
      memory.watchFilesRead();
      memory.keep(summary);
    }
  }
}
