/// Tracks the files and environment variables that a command reads, so that the next run can be
/// skipped if none has changed. Also caches parsed files for the duration of the command.
///
/// Start at [FileAccessTracker] and [TrackedEnvironmentVariables].
///
/// `RunInputs` collects what was read, so that the next run can exit early. It also includes files
/// that were looked for but missing. Any code that runs during `asaman sync` must therefore use
/// [FileAccessTracker] to read the user's files or check that they exist. Otherwise the next sync
/// can miss a change.
package org.asaman.formats.snapshot;
