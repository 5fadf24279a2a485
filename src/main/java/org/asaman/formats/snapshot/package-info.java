/// Records the files and environment variables that a command reads, so that the next run can be
/// skipped if none has changed. Also caches parsed files for the duration of the command.
///
/// Start at [FileAccessTracker] and [TrackedEnvironmentVariables].
package org.asaman.formats.snapshot;
