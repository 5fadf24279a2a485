/// Defines the progress events, notes and warnings that the engine reports while a command runs.
/// The caller's listener decides how to display them.
///
/// Start at [ProgressEvent] and [ProgressListener].
///
/// [SkippedCheckCollector] gathers the checks that a run with `--bundle` skips.
package org.asaman.host.event;
