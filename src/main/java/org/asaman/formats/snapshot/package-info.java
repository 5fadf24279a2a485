/// Reads each settings or lock file once for a command. Tracks the files and environment variables
/// that the command reads, so that the next run can be skipped if none has changed.
///
/// Start at [InputFile], [FileAccessTracker] and [TrackedEnvironmentVariables].
///
/// `RunInputs` collects what was read, including the files that were missing. Any code that runs
/// during `asaman sync` must therefore read the user's files through [InputFile], and ask
/// [FileAccessTracker] whether they exist. Otherwise the next sync can miss a change.
package org.asaman.formats.snapshot;
