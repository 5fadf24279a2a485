package org.asaman.apps.cli.terminal;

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
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressEvent.Outcome;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;
import org.jline.utils.Display;

/// Progress on a terminal: a row for each running build with its phase, and a total with the
/// elapsed time.
///
/// What is done scrolls up as plain lines; only the rows below are drawn anew, ten times a second.
final class LiveProgressDisplay implements ProgressDisplay {
  private static final String SPINNER = "⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏";

  private final Terminal terminal;
  private final Display display;
  private final boolean colours;
  private final boolean verbose;
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("display").factory());
  private final RunningTaskTracker work = new RunningTaskTracker(System::nanoTime);
  private final Map<Outcome, Integer> ended = new EnumMap<>(Outcome.class);
  private final long began = System.nanoTime();
  private int planned;
  private String stage = "";

  /// What becomes of subjects in this run, but for the exceptions.
  private Outcome usual = Outcome.BUILT;

  LiveProgressDisplay(Terminal terminal, boolean colours, boolean verbose) {
    this.terminal = terminal;
    this.display = new Display(terminal, false);
    this.colours = colours;
    this.verbose = verbose;
    var _ = clock.scheduleAtFixedRate(this::draw, 0, 100, TimeUnit.MILLISECONDS);
  }

  /// The terminal of standard error, if it is one that rows can be drawn on.
  static Optional<Terminal> terminal(Console console) {
    if (console.isDumb()) {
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
      return Optional.empty(); // no terminal
    }
  }

  @Override
  public void onEvent(ProgressEvent event) {
    take(event, true);
  }

  @Override
  public void count(ProgressEvent event) {
    take(event, !(event instanceof ProgressEvent.Finished));
  }

  private synchronized void take(ProgressEvent event, boolean shown) {
    work.on(event);

    switch (event) {
      case ProgressEvent.WorkPlanned plan -> {
        planned = plan.subjectCount();
        ended.clear();
      }
      case ProgressEvent.Finished(_, Outcome outcome, _) -> {
        ended.merge(outcome, 1, Integer::sum);
        switch (outcome) {
          case BUILT, LOCKED, FETCHED, REPRODUCIBLE -> usual = outcome;
          case CACHED, DIFFERENT, FAILED -> {}
        }
      }
      case ProgressEvent.Stage(String what) -> {
        stage = what;
        planned = 0;
        ended.clear();
      }
      case ProgressEvent.Download _,
          ProgressEvent.Phase _,
          ProgressEvent.BuildProgress _,
          ProgressEvent.DurationEstimate _,
          ProgressEvent.Waiting _,
          ProgressEvent.Note _,
          ProgressEvent.Overview _,
          ProgressEvent.LongBuild _,
          ProgressEvent.Warning _,
          ProgressEvent.VerboseMessage _,
          ProgressEvent.UncacheableRun _,
          ProgressEvent.WheelReplaced _ -> {}
    }
    if (shown && !(event instanceof ProgressEvent.Download)) {
      ProgressDisplay.print(event, new MessagePrinter(this::print, this::width, colours), verbose);
    }
  }

  private int width() {
    return terminal.getWidth() > 0 ? terminal.getWidth() : 80;
  }

  /// Prints lines above the rows.
  private void print(List<String> lines) {
    display.update(List.of(), 0);
    lines.forEach(terminal.writer()::println);
    terminal.flush();
    draw();
  }

  private synchronized void draw() {
    if (clock.isShutdown()) {
      return;
    }
    int width = width();
    int height = terminal.getHeight() > 1 ? terminal.getHeight() : 24;
    display.resize(height, width);
    List<AttributedString> lines = new ArrayList<>();
    work.rows().stream().limit(height - 2).forEach(row -> lines.add(row(row)));
    lines.add(new AttributedString(total()));
    lines.replaceAll(line -> line.columnSubSequence(0, width - 1));
    display.update(lines, -1);
    terminal.flush();
  }

  private AttributedString row(RunningTaskTracker.Row row) {
    Duration time = row.time();
    char spinner = SPINNER.charAt((int) (time.toMillis() / 100 % SPINNER.length()));
    return new AttributedStringBuilder()
        .append(String.format("%s %-32.32s ", spinner, Console.printable(row.subject)))
        .styled(
            colours ? AttributedStyle.DEFAULT.faint() : AttributedStyle.DEFAULT,
            String.format("%-16s %6s%s", row.phase(), time(time.toNanos()), row.estimate()))
        .toAttributedString();
  }

  private String total() {
    int all = ended.values().stream().mapToInt(count -> count).sum();
    int cached = ended.getOrDefault(Outcome.CACHED, 0);
    int different = ended.getOrDefault(Outcome.DIFFERENT, 0);
    int failed = ended.getOrDefault(Outcome.FAILED, 0);
    int done = all - cached - different - failed;
    String good = usual == Outcome.REPRODUCIBLE ? "passed" : usual.name().toLowerCase(Locale.ROOT);
    String counts =
        Stream.of(
                Map.entry(good, done),
                Map.entry("cached", cached),
                Map.entry("different", different),
                Map.entry("failed", failed))
            .filter(one -> one.getValue() > 0)
            .map(one -> one.getValue() + " " + one.getKey() + ", ")
            .collect(Collectors.joining());
    return (stage.isEmpty() ? "" : Console.printable(stage) + "  ")
        + (planned == 0 ? "" : all + "/" + Math.max(all, planned) + "  ")
        + counts
        + "elapsed "
        + time(System.nanoTime() - began);
  }

  static String time(long nanos) {
    Duration duration = Duration.ofNanos(nanos);
    return duration.toMinutes() > 0
        ? String.format(Locale.ROOT, "%dm%02ds", duration.toMinutes(), duration.toSecondsPart())
        : String.format(Locale.ROOT, "%.1fs", nanos / 1e9);
  }

  @Override
  public synchronized void close() {
    if (clock.isShutdown()) {
      return;
    }
    clock.shutdownNow();
    display.update(List.of(), 0);
    terminal.flush();
    try {
      terminal.close();
    } catch (IOException _) {
      // The terminal is gone; so is whoever looked at it.
    }
  }
}
