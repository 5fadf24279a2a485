package org.asaman.formats.applock;

/// What a lock entry is read for, which decides the files and sources that its line has.
enum LinePurpose {
  /// The line has what a build needs, such as the hashes of the sdists.
  BUILD,
  /// The line has all that an installer may use: wheels too, and sources that asaman cannot build.
  INSTALL
}
