package org.asaman.build.request;

import java.nio.file.Path;

/// Selects which files a build writes to the output folder.
public enum OutputFolderLayout {
  /// Writes each wheel with its build record next to it.
  WHEELS,
  /// Writes the sdists in addition to the wheels and build records.
  WITH_SOURCES,
  /// Writes only files that can be uploaded to an index. The build records go into a hidden
  /// subfolder.
  RELEASE,
  /// Builds as for a release, but allows untracked files, as nothing is published.
  RELEASE_TRIAL;

  public boolean isRelease() {
    return this == RELEASE || this == RELEASE_TRIAL;
  }

  /// Returns the folder for build records and signatures.
  public Path recordsFolder(Path output) {
    return isRelease() ? output.resolve(".records") : output;
  }
}
