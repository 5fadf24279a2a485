package org.asaman.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.host.files.FilePermissions;

/// Creates files and folders that every user can write to.
public final class WorldWritableFiles {
  private WorldWritableFiles() {}

  public static Path createFolder(Path folder) throws IOException {
    Files.createDirectory(folder);
    makeWorldWritable(folder);
    return folder;
  }

  public static void makeWorldWritable(Path path) throws IOException {
    FilePermissions.set(path, "rwxrwxrwx");
  }
}
