package org.asaman.cli.terminal;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.concurrent.HostWait;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ToolKind;
import org.jspecify.annotations.Nullable;

/// Tracks the phase, progress and elapsed time of each running build or download.
final class RunningTaskTracker {
  /// The remaining time is estimated only after a build has advanced by `totalSteps /
  /// MIN_PROGRESS_DIVISOR` steps (5%).
  private static final int MIN_PROGRESS_DIVISOR = 20;

  private static final Duration MIN_TIME_BEFORE_ESTIMATE = Duration.ofSeconds(20);

  private final LongSupplier nanoClock;
  private final Map<String, RunningTask> tasksBySubject = new LinkedHashMap<>();
  private Set<ToolKind> pendingTools = Set.of();

  RunningTaskTracker(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// The number of steps that a build has completed, and the time at which that number was first
  /// reported.
  private record ProgressSample(ProgressEvent.BuildProgress progress, long observedAtNanos) {}

  final class RunningTask {
    final String subject;
    private final long startNanos = nanoClock.getAsLong();
    private String phase = "";
    private @Nullable ProgressSample firstSample;
    private @Nullable ProgressSample latestSample;
    private OptionalLong expectedEndNanos = OptionalLong.empty();

    private RunningTask(String subject) {
      this.subject = subject;
    }

    Duration elapsedTime() {
      return Duration.ofNanos(nanoClock.getAsLong() - startNanos);
    }

    /// Returns the phase name with the step count if known, such as `build step 212/344`.
    String formatPhase() {
      if (latestSample == null) {
        return phase;
      }
      ProgressEvent.BuildProgress progress = latestSample.progress();
      String total =
          progress.totalSteps().isPresent() ? "/" + progress.totalSteps().getAsInt() : "";
      return phase + " step " + progress.completedSteps() + total;
    }

    /// Returns a suffix such as `, about 3m left`, or an empty string if no estimate is available.
    String formatRemainingTime() {
      long nowNanos = nanoClock.getAsLong();
      long remainingNanos = expectedEndNanos.orElse(nowNanos) - nowNanos;
      if (remainingNanos <= 0) {
        remainingNanos = extrapolateEndNanos().orElse(nowNanos) - nowNanos;
      }
      long minutes = Math.ceilDiv(remainingNanos, Duration.ofMinutes(1).toNanos());
      return minutes > 0 ? ", about " + minutes + "m left" : "";
    }

    private OptionalLong extrapolateEndNanos() {
      if (firstSample == null
          || latestSample == null
          || latestSample.progress().totalSteps().isEmpty()) {
        return OptionalLong.empty();
      }
      int totalSteps = latestSample.progress().totalSteps().getAsInt();
      int completedSteps = latestSample.progress().completedSteps();
      int observedSteps = completedSteps - firstSample.progress().completedSteps();
      long elapsedNanos = latestSample.observedAtNanos() - firstSample.observedAtNanos();
      if (observedSteps * MIN_PROGRESS_DIVISOR < totalSteps
          || elapsedNanos < MIN_TIME_BEFORE_ESTIMATE.toNanos()) {
        return OptionalLong.empty();
      }
      long remainingNanos = elapsedNanos / observedSteps * (totalSteps - completedSteps);
      return OptionalLong.of(latestSample.observedAtNanos() + remainingNanos);
    }

    private void startPhase(String nextPhase) {
      phase = nextPhase;
      firstSample = null;
      latestSample = null;
      expectedEndNanos = OptionalLong.empty();
    }

    private void updateProgress(ProgressEvent.BuildProgress progress) {
      ProgressEvent.BuildProgress previous = latestSample == null ? null : latestSample.progress();
      if (!progress.equals(previous)) {
        latestSample = new ProgressSample(progress, nanoClock.getAsLong());
        // Restart the estimate if the step count drops or the total changes, because another build
        // tool has started.
        if (previous == null
            || previous.completedSteps() >= progress.completedSteps()
            || !previous.totalSteps().equals(progress.totalSteps())) {
          firstSample = latestSample;
        }
      }
    }
  }

  void onEvent(ProgressEvent event) {
    switch (event) {
      case ProgressEvent.Download(String file, long receivedBytes, long totalBytes) ->
          getOrCreateTask(file)
              .startPhase(
                  receivedBytes / 1_000_000
                      + " of "
                      + ProblemFormatter.formatMegabytes(totalBytes));
      case ProgressEvent.Phase(String subject, String phase) ->
          getOrCreateTask(subject).startPhase(phase);
      case ProgressEvent.BuildProgress progress ->
          getOrCreateTask(progress.subject()).updateProgress(progress);
      case ProgressEvent.DurationEstimate(String subject, Duration expectedDuration) ->
          getOrCreateTask(subject).expectedEndNanos =
              OptionalLong.of(nanoClock.getAsLong() + expectedDuration.toNanos());
      case ProgressEvent.Waiting waiting -> tasksBySubject.remove(waiting.subject());
      case ProgressEvent.Finished finishedEvent -> tasksBySubject.remove(finishedEvent.subject());
      case ProgressEvent.Stage _ -> tasksBySubject.clear();
      case ProgressEvent.FetchingTools(Set<ToolKind> kinds) -> pendingTools = kinds;
      default -> {}
    }
  }

  /// Returns a phrase such as `waiting for example.org, 15s` for each host that has kept asaman
  /// waiting for ten seconds.
  static List<String> formatSlowHosts() {
    return HostWait.listLong(Duration.ofSeconds(10)).entrySet().stream()
        .map(wait ->
            "waiting for "
                + wait.getKey()
                + ", "
                + LiveProgressDisplay.formatDuration(wait.getValue()))
        .toList();
  }

  /// Returns a phrase such as `getting compilers`, or empty if no tool is being fetched.
  Optional<String> formatPendingTools() {
    return pendingTools.isEmpty()
        ? Optional.empty()
        : Optional.of("getting " + ToolKind.describe(pendingTools));
  }

  Collection<RunningTask> runningTasks() {
    return tasksBySubject.values();
  }

  private RunningTask getOrCreateTask(String subject) {
    return tasksBySubject.computeIfAbsent(subject, RunningTask::new);
  }
}
