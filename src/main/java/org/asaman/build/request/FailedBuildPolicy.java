package org.asaman.build.request;

/// What happens to the directory of a failed build. This affects no build's inputs or result.
public enum FailedBuildPolicy {
  /// Deletes the directory, for a command that has no `--keep-failed` option.
  DELETE,
  /// Deletes the directory, and lets the error suggest `--keep-failed`.
  DELETE_WITH_HINT,
  /// Copies the directory into the cache.
  KEEP
}
