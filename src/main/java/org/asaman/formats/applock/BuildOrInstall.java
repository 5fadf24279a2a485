package org.asaman.formats.applock;

/// Says whether a lock is read to build its packages or to install them.
enum BuildOrInstall {
  /// Read what a build from source needs, such as the sdist hashes.
  BUILD,
  /// Read everything that an installer may download, including wheels.
  INSTALL
}
