package org.asaman.apps.cli.terminal;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.formats.problem.ProblemFormatter;

/// The builds and downloads that are running, each with its phase, its step and its time.
final class RunningTaskTracker {
  /// Counts give an estimate once they have risen by this part of their total, in this time.
  private static final int LEAST_SHARE = 20;

  private static final Duration LEAST_TIME = Duration.ofSeconds(20);

  private final LongSupplier clock;
  private final Map<String, Row> rows = new LinkedHashMap<>();

  /// @param clock gives nanoseconds
  RunningTaskTracker(LongSupplier clock) {
    this.clock = clock;
  }

  /// A step of a build, and when it was first seen.
  private record Sighting(ProgressEvent.BuildProgress step, long time) {}

  final class Row {
    final String subject;
    private final long began = clock.getAsLong();
    private String phase = "";
    private Optional<Sighting> first = Optional.empty();
    private Optional<Sighting> latest = Optional.empty();
    private OptionalLong expectedEnd = OptionalLong.empty();

    private Row(String subject) {
      this.subject = subject;
    }

    Duration time() {
      return Duration.ofNanos(clock.getAsLong() - began);
    }

    /// Such as `build 212/344`.
    String phase() {
      return phase
          + latest
              .map(Sighting::step)
              .map(step ->
                  " "
                      + step.completedSteps()
                      + (step.totalSteps().isPresent() ? "/" + step.totalSteps().getAsInt() : ""))
              .orElse("");
    }

    /// Such as `, about 3m left`, or an empty text if nothing tells the time left.
    String estimate() {
      long now = clock.getAsLong();
      OptionalLong end =
          expectedEnd.isPresent() && expectedEnd.getAsLong() > now ? expectedEnd : endByCounts();
      return end.isPresent() && end.getAsLong() > now
          ? ", about "
              + Math.ceilDiv(end.getAsLong() - now, Duration.ofMinutes(1).toNanos())
              + "m left"
          : "";
    }

    private OptionalLong endByCounts() {
      if (first.isEmpty() || latest.isEmpty() || latest.get().step().totalSteps().isEmpty()) {
        return OptionalLong.empty();
      }
      ProgressEvent.BuildProgress step = latest.get().step();
      int steps = step.completedSteps() - first.get().step().completedSteps();
      long spent = latest.get().time() - first.get().time();
      return steps * LEAST_SHARE < step.totalSteps().getAsInt() || spent < LEAST_TIME.toNanos()
          ? OptionalLong.empty()
          : OptionalLong.of(
              latest.get().time()
                  + spent / steps * (step.totalSteps().getAsInt() - step.completedSteps()));
    }

    private void enter(String next) {
      phase = next;
      first = Optional.empty();
      latest = Optional.empty();
      expectedEnd = OptionalLong.empty();
    }

    private void reach(ProgressEvent.BuildProgress step) {
      Optional<ProgressEvent.BuildProgress> before = latest.map(Sighting::step);
      if (!before.equals(Optional.of(step))) {
        latest = Optional.of(new Sighting(step, clock.getAsLong()));
        // A lower count or another total belongs to the next tool of the build.
        if (before
            .filter(old ->
                old.completedSteps() < step.completedSteps()
                    && old.totalSteps().equals(step.totalSteps()))
            .isEmpty()) {
          first = latest;
        }
      }
    }
  }

  void on(ProgressEvent event) {
    switch (event) {
      case ProgressEvent.Download(String file, long received, long size) ->
          row(file).enter(received / 1_000_000 + " of " + ProblemFormatter.formatMegabytes(size));
      case ProgressEvent.Phase(String subject, String phase) -> row(subject).enter(phase);
      case ProgressEvent.BuildProgress step -> row(step.subject()).reach(step);
      case ProgressEvent.DurationEstimate(String subject, Duration time) ->
          row(subject).expectedEnd = OptionalLong.of(clock.getAsLong() + time.toNanos());
      case ProgressEvent.Waiting waiting -> rows.remove(waiting.subject());
      case ProgressEvent.Finished finished -> rows.remove(finished.subject());
      case ProgressEvent.Stage _ -> rows.clear();
      default -> {}
    }
  }

  Collection<Row> rows() {
    return rows.values();
  }

  private Row row(String subject) {
    return rows.computeIfAbsent(subject, Row::new);
  }
}
