package org.asaman.formats.applock;

/// The purpose of reading a lock file such as `uv.lock`: to build its packages, or to install them.
enum LockFileReadMode {
  /// The packages will be built from source, so their sdists and sdist hashes are needed.
  BUILD,
  /// The lock file is read to install its packages, so both wheels and sdists are relevant.
  INSTALL
}
