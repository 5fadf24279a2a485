package org.asaman.apps.cli.terminal;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.asaman.engine.service.event.ProgressEvent;

/// Progress where there is no terminal: a line for each thing that is done, and one each minute for
/// each long build. With `verbose`, each phase gets a line too.
final class PlainTextProgressDisplay implements ProgressDisplay {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final Console console;
  private final boolean verbose;
  private final RunningTaskTracker work = new RunningTaskTracker(System::nanoTime);
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("progress").factory());

  PlainTextProgressDisplay(Console console, boolean verbose) {
    this.console = console;
    this.verbose = verbose;
    var _ =
        clock.scheduleAtFixedRate(
            this::report, INTERVAL.toSeconds(), INTERVAL.toSeconds(), TimeUnit.SECONDS);
  }

  @Override
  public synchronized void onEvent(ProgressEvent event) {
    work.on(event);
    ProgressDisplay.print(event, console.messagePrinter(), verbose);
  }

  @Override
  public synchronized void count(ProgressEvent event) {
    if (event instanceof ProgressEvent.Finished || event instanceof ProgressEvent.Download) {
      work.on(event);
    } else {
      onEvent(event);
    }
  }

  private synchronized void report() {
    for (RunningTaskTracker.Row row : work.rows()) {
      if (row.time().compareTo(INTERVAL.dividedBy(2)) > 0) {
        console.status(
            "running "
                + row.subject
                + "  "
                + row.phase()
                + ", "
                + LiveProgressDisplay.time(row.time().toNanos())
                + row.estimate());
      }
    }
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
