package org.asaman.sync.update;

/// Which releases a sync compares with their commits.
public enum UpdateScope {
  /// Only those that have never had their turn, so that `asaman run` waits for no host twice.
  NEW,
  /// Also those whose code host did not answer an earlier sync.
  PENDING,
  /// Also those that the project has only trusted, as `--check-all` asks.
  ALL
}
