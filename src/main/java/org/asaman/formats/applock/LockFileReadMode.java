package org.asaman.formats.applock;

/// The purpose of reading a lock file such as `uv.lock`: to build its packages, or to install them.
enum LockFileReadMode {
  /// The packages will be built from source, so their sdists and sdist hashes are needed.
  BUILD,
  /// The packages will be installed, so everything that an installer may use is needed. This
  /// includes wheels, and sources that asaman cannot build.
  INSTALL
}
