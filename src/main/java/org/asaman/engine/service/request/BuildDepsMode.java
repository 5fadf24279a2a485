package org.asaman.engine.service.request;

import java.util.Locale;

/// Selects how build requirements are obtained, as set by `--build-deps binary|source`.
public enum BuildDepsMode {
  /// Downloads build requirements as published wheels from an index.
  BINARY,
  /// Build requirements such as setuptools are themselves built from source. Their sdists are
  /// pinned in asaman's lock file.
  SOURCE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
