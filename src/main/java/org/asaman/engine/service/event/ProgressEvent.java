package org.asaman.engine.service.event;

import java.time.Duration;
import java.util.OptionalInt;
import org.asaman.formats.requirements.Release;

/// An event that a running command reports to the progress display.
///
/// The `subject` of an event identifies one row of the display, usually a package such as `six
/// 1.16.0`.
public sealed interface ProgressEvent {

  /// A batch of work starts, which will process `subjectCount` items such as packages.
  record WorkPlanned(int subjectCount) implements ProgressEvent {}

  /// The whole run enters a new stage, such as `installing`.
  record Stage(String description) implements ProgressEvent {}

  /// A one-line summary of the work that the run is about to do.
  record Overview(String text) implements ProgressEvent {}

  /// A build starts that will probably compile for several minutes, judging by its source.
  record LongBuild(Release release) implements ProgressEvent {}

  /// A package enters a new phase: `fetch`, `pin`, `resolve`, `environment`, `ask`, `build`,
  /// `check`, `repair` or `load`.
  record Phase(String subject, String phase) implements ProgressEvent {}

  /// The progress of a running build, as parsed from its log.
  ///
  /// @param totalSteps empty if the log does not state the number of steps
  record BuildProgress(String subject, int completedSteps, OptionalInt totalSteps)
      implements ProgressEvent {}

  /// The estimated duration of a starting build, taken from the previous build of the same package.
  record DurationEstimate(String subject, Duration duration) implements ProgressEvent {}

  /// The progress of a large download. A [Waiting] event follows when the download ends.
  record Download(String subject, long receivedBytes, long totalBytes) implements ProgressEvent {}

  /// A package has left its current phase and is queued for the next one.
  record Waiting(String subject) implements ProgressEvent {}

  /// The work on a package has ended. `detail` gives the location of the result, if there is one.
  record Finished(String subject, Outcome outcome, String detail) implements ProgressEvent {}

  /// An informational message that requires no action from the user.
  record Note(String text) implements ProgressEvent {}

  /// Wraps a note or warning that is not actionable. `asaman sync` prints it only with `--verbose`.
  record VerboseMessage(ProgressEvent message) implements ProgressEvent {
    public VerboseMessage(String note) {
      this(new Note(note));
    }
  }

  /// A wheel overwrites a file with different content in the output folder.
  record WheelReplaced(String fileName) implements ProgressEvent {}

  /// A warning about a problem that weakens the result but does not fail the run.
  record Warning(String text) implements ProgressEvent {}

  /// Marks the run's result as not cacheable, because the next run may have a different result even
  /// if no input file changes.
  record UncacheableRun() implements ProgressEvent {}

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

  /// An additional line that is printed below a warning, for the user to copy.
  record WarningDetail(String text) implements ProgressEvent {}
}
