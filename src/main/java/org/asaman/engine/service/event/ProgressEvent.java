package org.asaman.engine.service.event;

import java.time.Duration;
import java.util.OptionalInt;
import org.asaman.formats.requirements.Release;

/// Something that happened while a command ran; data for whoever shows progress.
///
/// `subject` is what a row of the display stands for, such as `six 1.16.0`.
public sealed interface ProgressEvent {

  /// A part of the work begins, which has so many subjects.
  record Planned(int subjects) implements ProgressEvent {}

  /// What the run as a whole does from now on, such as `installing`.
  record Stage(String what) implements ProgressEvent {}

  /// A line that says what the run will do.
  record Overview(String text) implements ProgressEvent {}

  /// A build starts whose source looks like minutes of compiling.
  record LongBuild(Release release) implements ProgressEvent {}

  /// A subject enters a phase, its first one or the next: `fetch`, `pin`, `resolve`, `environment`,
  /// `ask`, `build`, `check`, `repair`, `load`.
  record Phase(String subject, String phase) implements ProgressEvent {}

  /// The log of a subject's build has reached this step.
  ///
  /// @param total empty if the log does not say how many steps there are
  record Step(String subject, int done, OptionalInt total) implements ProgressEvent {}

  /// A build starts, and the last one of its package took this long.
  record Expected(String subject, Duration time) implements ProgressEvent {}

  /// So many bytes of a large file have arrived. [Waiting] follows when it ends.
  record Download(String subject, long received, long size) implements ProgressEvent {}

  /// A subject leaves its phase and waits for its turn.
  record Waiting(String subject) implements ProgressEvent {}

  /// A subject is done: `detail` says where the result is, if there is one.
  record Finished(String subject, Outcome outcome, String detail) implements ProgressEvent {}

  /// Something that the user should know and need not act on.
  record Note(String text) implements ProgressEvent {}

  /// A note or a warning that gives the user nothing to do. `asaman sync` shows it only with
  /// `--verbose`.
  record Remark(ProgressEvent message) implements ProgressEvent {
    public Remark(String note) {
      this(new Note(note));
    }
  }

  /// A wheel takes the place of a different file in the output folder.
  record Replaced(String fileName) implements ProgressEvent {}

  /// Something that makes a result weaker than it could be.
  record Warning(String text) implements ProgressEvent {}

  /// The next run may give another result, even if no file that this one names changes.
  record Provisional() implements ProgressEvent {}

  /// How a subject ended.
  enum Outcome {
    BUILT,
    CACHED,
    LOCKED,
    FETCHED,
    REPRODUCIBLE,
    DIFFERENT,
    FAILED
  }

  /// A line below a warning, which the user may copy.
  record Detail(String text) implements ProgressEvent {}
}
