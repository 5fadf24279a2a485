package org.asaman.engine.service.request;

import java.util.Locale;

/// Selects how build requirements are obtained, as set by `--build-deps binary|source`.
public enum BuildDepsMode {
  /// Downloads build requirements as published wheels from an index.
  BINARY,
  /// Builds requirements such as setuptools from their sdists, which the build lock pins.
  SOURCE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
