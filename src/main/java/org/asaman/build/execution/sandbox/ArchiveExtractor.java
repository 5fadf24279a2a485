package org.asaman.build.execution.sandbox;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.commons.io.function.Uncheck;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.files.FilePermissions;

/// Extracts archive members into an empty directory, and makes them world-readable.
public record ArchiveExtractor(ExtractionDirectory folder) implements ArchiveMemberSink {

  @Override
  public void directory(String path) {
    Uncheck.run(() -> folder.createFolders(path));
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    // Keep the BufferedOutputStream. Without it, transferTo copies files with a system call that
    // Wine does not implement.
    try (OutputStream out = new BufferedOutputStream(createFile(path, executable))) {
      long _ = content.transferTo(out);
    }
  }

  public OutputStream createFile(String path, boolean executable) throws IOException {
    Path file = folder.prepareFile(path);
    OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
    FilePermissions.set(file, executable ? "rwxr-xr-x" : "rw-r--r--");
    return out;
  }

  @Override
  public void symlink(String path, String target) {
    Uncheck.run(() -> Files.createSymbolicLink(folder.prepareFile(path), Path.of(target)));
  }

  @Override
  public void hardLink(String path, String existingPath) {
    Uncheck.run(
        () -> Files.createLink(folder.prepareFile(path), folder.path().resolve(existingPath)));
  }
}
