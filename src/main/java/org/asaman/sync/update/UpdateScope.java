package org.asaman.sync.update;

/// Which releases a sync compares with their commits.
public enum UpdateScope {
  /// Only the releases that no sync has tried to check, so that `asaman run` does not wait for an
  /// unreachable code host again.
  NEW,
  /// Also those whose code host did not answer an earlier sync.
  PENDING,
  /// Also those that the project has only trusted, as `--check-all` asks.
  ALL
}
