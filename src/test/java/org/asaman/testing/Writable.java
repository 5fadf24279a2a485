package org.asaman.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.engine.host.files.FilePermissions;

/// Files and folders that every user may write to.
public final class Writable {
  private Writable() {}

  public static Path folder(Path folder) throws IOException {
    Files.createDirectory(folder);
    make(folder);
    return folder;
  }

  public static void make(Path path) throws IOException {
    FilePermissions.set(path, "rwxrwxrwx");
  }
}
