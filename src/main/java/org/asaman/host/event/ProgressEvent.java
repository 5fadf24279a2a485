package org.asaman.host.event;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;

/// An event that a running command reports to the progress display.
///
/// The `subject` of an event identifies one line of the display, usually a package such as `six
/// 1.16.0`.
public sealed interface ProgressEvent {

  /// Announces how many items, usually packages, are about to be processed.
  record WorkPlanned(int subjectCount) implements ProgressEvent {}

  /// The whole run enters a new stage, such as `installing`.
  record Stage(String description) implements ProgressEvent {}

  /// Says which tools are now being downloaded or unpacked. The set is empty once all are ready.
  record FetchingTools(Set<ToolKind> kinds) implements ProgressEvent {}

  /// A status line about the whole run, which stays on the screen.
  record Overview(String text) implements ProgressEvent {}

  /// A backend is about to build a wheel. It starts only when the listener returns.
  ///
  /// @param declaresExtensions reads the source, and returns true if its scripts compile something
  /// @param compileTime reads the source, and predicts how long compiling it would take
  record BuildStarting(
      Release release, BooleanSupplier declaresExtensions, Supplier<Duration> compileTime)
      implements ProgressEvent {}

  /// Reports that a package has entered a new phase, such as `fetch`, `resolve` or `build`.
  record Phase(String subject, String phase) implements ProgressEvent {}

  /// The progress of a running build, as parsed from its log.
  ///
  /// @param totalSteps empty if the log does not state the number of steps
  record BuildProgress(String subject, int completedSteps, OptionalInt totalSteps)
      implements ProgressEvent {}

  /// The estimated duration of a starting build, taken from the previous build of the same package.
  record DurationEstimate(String subject, Duration duration) implements ProgressEvent {}

  /// Reports the progress of a large download. The end of the download is reported as a [Waiting]
  /// event.
  ///
  /// @param subject the name of the file being downloaded
  record Download(String subject, long receivedBytes, long totalBytes) implements ProgressEvent {}

  /// Reports that work on `subject` has stopped for now. Sent when a package waits for its next
  /// build phase, and when a file's download ends.
  record Waiting(String subject) implements ProgressEvent {}

  /// Reports that a built wheel is in the cache. Its import test may still be pending.
  record WheelCached(WheelName name, Digest digest) implements ProgressEvent {}

  /// Reports that a package is done. `detail` says where to find the output, if there is any.
  record Finished(String subject, Outcome outcome, String detail) implements ProgressEvent {}

  /// An informational message that requires no action from the user.
  record Note(Message message) implements ProgressEvent {
    public Note(String summary, Hint... hints) {
      this(Message.of(summary, hints));
    }
  }

  /// Wraps a note or warning that is not actionable. It is printed only with `--verbose`.
  record VerboseMessage(ProgressEvent message) implements ProgressEvent {}

  /// Reports that a new wheel overwrote a file in the output folder that had the same name but
  /// different content.
  record WheelReplaced(String fileName) implements ProgressEvent {}

  /// A warning for the user. The command continues.
  record Warning(Message message) implements ProgressEvent {}

  /// Signals that this run's result must not be cached. The next run could give a different result
  /// even with unchanged input files.
  record UncacheableRun() implements ProgressEvent {}

  /// Reports that a run with `--bundle` has skipped a check for these packages.
  record SkippedOffline(OnlineCheck check, List<String> subjects) implements ProgressEvent {}

  /// The final status of a package in a [Finished] event.
  enum Outcome {
    BUILT,
    CACHED,
    LOCKED,
    FETCHED,
    REPRODUCIBLE,
    DIFFERENT,
    FAILED
  }
}
