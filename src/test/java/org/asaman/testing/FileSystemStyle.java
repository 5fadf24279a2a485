package org.asaman.testing;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The operating systems whose path rules a test can simulate with an in-memory file system.
public enum FileSystemStyle {
  LINUX(withPosixAttributes(Configuration.unix())),
  MACOS(withPosixAttributes(Configuration.osX())),
  WINDOWS(Configuration.windows());

  private final Configuration configuration;

  FileSystemStyle(Configuration configuration) {
    this.configuration = configuration;
  }

  private static Configuration withPosixAttributes(Configuration unixConfiguration) {
    return unixConfiguration.toBuilder()
        .setAttributeViews("basic", "owner", "posix", "unix")
        .build();
  }

  /// Creates a new in-memory file system, and returns an empty folder on it, such as `C:\work\a
  /// folder`.
  public Path createInMemoryFolder() throws IOException {
    Path folder = Jimfs.newFileSystem(configuration).getPath("a folder").toAbsolutePath();
    return Files.createDirectories(folder);
  }
}
