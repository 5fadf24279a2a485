package org.asaman.build.request;

import java.util.Locale;

/// Selects how build requirements are obtained, as set by `--build-deps binary|source`.
public enum BuildDepsInstallMode {
  /// Downloads build requirements as published wheels from an index.
  BINARY,
  /// Builds each build requirement, such as setuptools, from the sdist pinned in the build lock
  /// file.
  SOURCE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
