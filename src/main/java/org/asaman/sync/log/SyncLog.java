package org.asaman.sync.log;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.cache.RunInputs;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;

/// Shows the messages of a sync. It also collects the messages and the files that the sync reads,
/// so that asaman's Python launcher can print the same output again while those files are
/// unchanged.
public final class SyncLog implements ProgressListener {
  private final RunInputs memory;
  private final ProgressListener console;
  private final Consumer<SyncChange> changes;
  private final boolean quiet;
  private final ProgressListener withoutRepeats = ProgressListener.withoutRepeats(this::show);
  private final Set<Path> written = ConcurrentHashMap.newKeySet();
  private final Set<String> built = ConcurrentHashMap.newKeySet();
  private final Set<ProjectName> announced = ConcurrentHashMap.newKeySet();
  private final List<ProgressEvent> messages = new CopyOnWriteArrayList<>();
  private volatile ProgressListener observer = _ -> {};
  private volatile UnaryOperator<Message> adapter = UnaryOperator.identity();
  private volatile boolean worked;
  private volatile boolean needsRetry;
  private boolean isHolding;

  public SyncLog(
      RunInputs memory, ProgressListener console, Consumer<SyncChange> changes, boolean quiet) {
    this.memory = memory;
    this.console = console;
    this.changes = changes;
    this.quiet = quiet;
  }

  /// Whether the user sees only errors.
  public boolean isQuiet() {
    return quiet;
  }

  /// Returns the files and variables that this sync depends on.
  public RunInputs memory() {
    return memory;
  }

  /// Holds back notes and warnings until the sync starts to build or to change something.
  public synchronized void holdMessages() {
    isHolding = true;
  }

  /// Shows the messages that [#holdMessages] has held back, and all later ones at once.
  public synchronized void releaseMessages() {
    if (isHolding) {
      isHolding = false;
      messages.forEach(console::onEvent);
    }
  }

  /// Saves a note or warning, and returns true if it is held back.
  private synchronized boolean addMessage(ProgressEvent message) {
    messages.add(message);
    return isHolding;
  }

  public void report(SyncChange change) {
    releaseMessages();
    worked = true;
    changes.accept(change);
  }

  /// Reports a written file, and stores its new state so that the next run sees it as unchanged.
  public void wrote(Path file, SyncChange change) {
    report(change);
    written.add(file);
    memory.trackWrite(file);
  }

  /// Returns the files and folders that [#wrote] has reported.
  public Set<Path> writtenFiles() {
    return Set.copyOf(written);
  }

  /// Returns a listener that only prints messages. They are not saved for the next run to repeat.
  public ProgressListener console() {
    return console;
  }

  /// Passes every event to one more listener.
  public void setObserver(ProgressListener listener) {
    observer = listener;
  }

  /// Sets a function that rewrites every later warning and note before it is shown.
  public void setMessageAdapter(UnaryOperator<Message> newAdapter) {
    adapter = newAdapter;
  }

  /// Rewrites a message as [#setMessageAdapter] asks.
  public Message adapt(Message message) {
    return adapter.apply(message);
  }

  /// Returns true only at the first call for a package, so that a repeated build is announced once.
  public boolean markAnnounced(ProjectName name) {
    return announced.add(name);
  }

  /// Whether this sync built the package, including in an earlier attempt of `--fix`.
  public boolean wasBuilt(Release release) {
    return built.contains(release.displayName())
        || built.contains(release.withoutLocal().displayName());
  }

  @Override
  public void onEvent(ProgressEvent event) {
    withoutRepeats.onEvent(
        switch (event) {
          case ProgressEvent.Warning(Message message) ->
              new ProgressEvent.Warning(adapter.apply(message));
          case ProgressEvent.Note(Message message) ->
              new ProgressEvent.Note(adapter.apply(message));
          default -> event;
        });
  }

  private void show(ProgressEvent event) {
    if (event instanceof ProgressEvent.BuildStarting || event instanceof ProgressEvent.Finished) {
      releaseMessages();
    }
    observer.onEvent(event);
    if ((event instanceof ProgressEvent.Warning || event instanceof ProgressEvent.Note)
        && addMessage(event)) {
      return;
    }
    if (event instanceof ProgressEvent.UncacheableRun) {
      requestRetry();
    }
    if (event instanceof ProgressEvent.Finished(String subject, ProgressEvent.Outcome outcome, _)) {
      worked = true;
      if (outcome == ProgressEvent.Outcome.BUILT) {
        built.add(subject);
      }
    }
    console.onEvent(event);
  }

  /// Returns the notes and warnings for the next run to print again if its inputs are unchanged.
  /// Returns none if this run changed files, because the messages may be about that change.
  public List<ProgressEvent> messagesToRepeat() {
    return worked ? List.of() : List.copyOf(messages);
  }

  /// Makes the next `asaman sync` run in full, because something could not be reached.
  public void requestRetry() {
    needsRetry = true;
  }

  /// Whether the next `asaman sync` may repeat the output. It may not if this one changed files and
  /// also printed a warning, because the warning may no longer apply.
  public boolean isRepeatable() {
    return !needsRetry
        && !(worked && messages.stream().anyMatch(ProgressEvent.Warning.class::isInstance));
  }

  /// Returns the state of the files and variables that this sync read, or empty if it cannot tell.
  public Optional<RunInputs.Snapshot> snapshotInputs() {
    memory.watchReads();
    return memory.snapshot();
  }
}
