package org.asaman.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// Changes the owner of files, for tests of how asaman treats files that belong to another user.
public final class FileOwnerChanger {
  private static final int NOBODY_UID = 65534;

  private FileOwnerChanger() {}

  /// Makes the user `nobody` the owner of a file, folder or symlink. Skips the current test unless
  /// it runs as root.
  public static void assignToOtherUser(Path path) throws IOException {
    assumeTrue(
        Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0),
        "only root can give files away");
    Files.setAttribute(path, "unix:uid", NOBODY_UID, LinkOption.NOFOLLOW_LINKS);
  }
}
