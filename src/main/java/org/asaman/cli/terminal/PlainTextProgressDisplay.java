package org.asaman.cli.terminal;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.asaman.host.event.ProgressEvent;

/// Shows progress as plain lines, for output such as CI logs. Prints a line for each finished task.
/// Once a minute, it also lists the long-running tasks and the tools that are still downloading. It
/// names a slow host more often, because nothing else explains that silence.
final class PlainTextProgressDisplay implements ProgressDisplay {
  private static final Duration STATUS_INTERVAL = Duration.ofMinutes(1);

  private static final long HOST_STATUS_SECONDS = 15;

  private final Console console;
  private final boolean verbose;
  private final RunningTaskTracker taskTracker = new RunningTaskTracker(System::nanoTime);
  private final ScheduledExecutorService statusScheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("progress").factory());

  PlainTextProgressDisplay(Console console, boolean verbose) {
    this.console = console;
    this.verbose = verbose;
    var _ =
        statusScheduler.scheduleAtFixedRate(
            this::printLongRunningTasks,
            STATUS_INTERVAL.toSeconds(),
            STATUS_INTERVAL.toSeconds(),
            TimeUnit.SECONDS);
    var _ =
        statusScheduler.scheduleAtFixedRate(
            this::printSlowHosts, HOST_STATUS_SECONDS, HOST_STATUS_SECONDS, TimeUnit.SECONDS);
  }

  private synchronized void printSlowHosts() {
    RunningTaskTracker.formatSlowHosts().forEach(console::status);
  }

  @Override
  public synchronized void onEvent(ProgressEvent event) {
    taskTracker.onEvent(event);
    ProgressDisplay.print(event, console.messagePrinter(), verbose);
  }

  @Override
  public synchronized void onEventQuietly(ProgressEvent event) {
    if (event instanceof ProgressEvent.Finished || event instanceof ProgressEvent.Download) {
      taskTracker.onEvent(event);
    } else {
      onEvent(event);
    }
  }

  synchronized void printLongRunningTasks() {
    taskTracker.formatPendingTools().ifPresent(console::status);
    for (RunningTaskTracker.RunningTask task : taskTracker.runningTasks()) {
      if (task.elapsedTime().compareTo(STATUS_INTERVAL.dividedBy(2)) > 0) {
        console.status(
            "running "
                + task.subject
                + "  "
                + task.formatPhase()
                + ", "
                + LiveProgressDisplay.formatDuration(task.elapsedTime())
                + task.formatRemainingTime());
      }
    }
  }

  @Override
  public void close() {
    statusScheduler.shutdownNow();
  }
}
