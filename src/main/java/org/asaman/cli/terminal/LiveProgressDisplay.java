package org.asaman.cli.terminal;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressEvent.Outcome;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;
import org.jline.utils.Display;

/// Shows live progress on a terminal: one line for each running task, and one with totals. These
/// are redrawn ten times a second, while finished tasks scroll up as plain lines.
final class LiveProgressDisplay implements ProgressDisplay {
  private static final String SPINNER_FRAMES = "⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏";

  private final Terminal terminal;
  private final Display display;
  private final Console console;
  private final boolean verbose;
  private final ScheduledExecutorService redrawScheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("display").factory());
  private final RunningTaskTracker taskTracker = new RunningTaskTracker(System::nanoTime);
  private final Map<Outcome, Integer> countsByOutcome = new EnumMap<>(Outcome.class);
  private final long startNanos = System.nanoTime();
  private int plannedTaskCount;
  private String stage = "";

  /// The outcome that labels the count of successful tasks, as in `3 built` or `3 locked`.
  private Outcome successOutcome = Outcome.BUILT;

  LiveProgressDisplay(Terminal terminal, Console console, boolean verbose) {
    this.terminal = terminal;
    this.display = new Display(terminal, false);
    this.console = console;
    this.verbose = verbose;
    var _ = redrawScheduler.scheduleAtFixedRate(this::draw, 0, 100, TimeUnit.MILLISECONDS);
  }

  /// Opens the terminal attached to standard error. Returns empty if there is no terminal that
  /// supports cursor movement.
  static Optional<Terminal> openTerminal(Console console) {
    if (console.isDumbTerminal()) {
      return Optional.empty();
    }
    try {
      Terminal terminal =
          TerminalBuilder.builder()
              .provider(TerminalBuilder.PROP_PROVIDER_FFM)
              .system(true)
              .systemOutput(TerminalBuilder.SystemOutput.SysErr)
              .nativeSignals(false)
              .dumb(false)
              .build();
      if (terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
        terminal.close();
        return Optional.empty();
      }
      return Optional.of(terminal);
    } catch (IOException | IllegalStateException _) {
      return Optional.empty(); // Standard error is not a terminal.
    }
  }

  @Override
  public void onEvent(ProgressEvent event) {
    handleEvent(event, true);
  }

  @Override
  public void onEventQuietly(ProgressEvent event) {
    handleEvent(event, !(event instanceof ProgressEvent.Finished));
  }

  private synchronized void handleEvent(ProgressEvent event, boolean shouldPrint) {
    taskTracker.onEvent(event);

    switch (event) {
      case ProgressEvent.WorkPlanned plan -> {
        plannedTaskCount = plan.subjectCount();
        countsByOutcome.clear();
      }
      case ProgressEvent.Finished(_, Outcome outcome, _) -> {
        countsByOutcome.merge(outcome, 1, Integer::sum);
        switch (outcome) {
          case BUILT, LOCKED, FETCHED, REPRODUCIBLE -> successOutcome = outcome;
          case CACHED, DIFFERENT, FAILED -> {}
        }
      }
      case ProgressEvent.Stage(String stageName) -> {
        stage = stageName;
        plannedTaskCount = 0;
        countsByOutcome.clear();
      }
      default -> {}
    }
    if (shouldPrint && !(event instanceof ProgressEvent.Download)) {
      ProgressDisplay.print(
          event,
          console.createPrinter(this::printAboveProgress, this::queryTerminalWidth),
          verbose);
    }
  }

  private int queryTerminalWidth() {
    return terminal.getWidth() > 0 ? terminal.getWidth() : 80;
  }

  /// Prints permanent lines above the animated progress display.
  private void printAboveProgress(List<String> lines) {
    display.update(List.of(), 0);
    lines.forEach(terminal.writer()::println);
    terminal.flush();
    draw();
  }

  private synchronized void draw() {
    if (redrawScheduler.isShutdown()) {
      return;
    }
    int width = queryTerminalWidth();
    int height = terminal.getHeight() > 1 ? terminal.getHeight() : 24;
    display.resize(height, width);
    List<AttributedString> lines = new ArrayList<>();
    taskTracker.runningTasks().stream()
        .limit(height - 2)
        .forEach(task -> lines.add(formatTask(task)));
    lines.add(new AttributedString(formatTotals()));
    lines.replaceAll(line -> line.columnSubSequence(0, width - 1));
    display.update(lines, -1);
    terminal.flush();
  }

  private AttributedString formatTask(RunningTaskTracker.RunningTask task) {
    Duration elapsedTime = task.elapsedTime();
    char spinner =
        SPINNER_FRAMES.charAt((int) (elapsedTime.toMillis() / 100 % SPINNER_FRAMES.length()));
    return new AttributedStringBuilder()
        .append(String.format("%s %-31.31s ", spinner, Console.sanitize(task.subject)))
        .styled(
            console.allowsColours() ? AttributedStyle.DEFAULT.faint() : AttributedStyle.DEFAULT,
            String.format(
                "%-20s %6s%s",
                task.formatPhase(), formatDuration(elapsedTime), task.formatRemainingTime()))
        .toAttributedString();
  }

  private String formatTotals() {
    int finishedCount = countsByOutcome.values().stream().mapToInt(count -> count).sum();
    int cachedCount = countsByOutcome.getOrDefault(Outcome.CACHED, 0);
    int differentCount = countsByOutcome.getOrDefault(Outcome.DIFFERENT, 0);
    int failedCount = countsByOutcome.getOrDefault(Outcome.FAILED, 0);
    int successCount = finishedCount - cachedCount - differentCount - failedCount;
    String successLabel =
        successOutcome == Outcome.REPRODUCIBLE
            ? "passed"
            : successOutcome.name().toLowerCase(Locale.ROOT);
    String counts =
        Stream.of(
                Map.entry(successLabel, successCount),
                Map.entry("cached", cachedCount),
                Map.entry("different", differentCount),
                Map.entry("failed", failedCount))
            .filter(entry -> entry.getValue() > 0)
            .map(entry -> entry.getValue() + " " + entry.getKey() + ", ")
            .collect(Collectors.joining());
    String activity =
        taskTracker
            .formatPendingTools()
            .or(() -> RunningTaskTracker.formatSlowHosts().stream().findFirst())
            .orElse(stage);
    return (activity.isEmpty() ? "" : Console.sanitize(activity) + "  ")
        + (plannedTaskCount == 0
            ? ""
            : finishedCount + "/" + Math.max(finishedCount, plannedTaskCount) + "  ")
        + counts
        + "elapsed "
        + formatDuration(Duration.ofNanos(System.nanoTime() - startNanos));
  }

  static String formatDuration(Duration duration) {
    return duration.toMinutes() > 0
        ? String.format(Locale.ROOT, "%dm%02ds", duration.toMinutes(), duration.toSecondsPart())
        : String.format(Locale.ROOT, "%.1fs", duration.toNanos() / 1e9);
  }

  @Override
  public synchronized void close() {
    if (redrawScheduler.isShutdown()) {
      return;
    }
    redrawScheduler.shutdownNow();
    display.update(List.of(), 0);
    terminal.flush();
    // If this fails, the terminal has disconnected, so there is nowhere to report the error.
    ExceptionTranslator.runQuietly(terminal::close);
  }
}
