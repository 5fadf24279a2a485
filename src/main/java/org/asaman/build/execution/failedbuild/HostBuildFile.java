package org.asaman.build.execution.failedbuild;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.commons.io.IOUtils;
import org.asaman.host.files.FilePermissions;

/// A build's file on the host's disk. Every process of the build must have ended, so that none can
/// replace a directory with a symlink while asaman reads it.
record HostBuildFile(Path path, Kind kind, long size) implements BuildFile {
  /// Opens the directory `path`, which is inside `root`. Throws if the build has deleted any
  /// directory from `root` down to `path`, or has replaced one with a symlink.
  static HostBuildFile openDirectory(Path root, Path path) throws IOException {
    for (Path parent = path;
        parent != null && parent.startsWith(root);
        parent = parent.getParent()) {
      if (!Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException("the build deleted or replaced it");
      }
    }
    return of(path);
  }

  private static HostBuildFile of(Path path) throws IOException {
    BasicFileAttributes attributes =
        Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (attributes.isRegularFile()) {
      Kind kind = FilePermissions.isExecutable(path) ? Kind.EXECUTABLE : Kind.FILE;
      return new HostBuildFile(path, kind, attributes.size());
    }
    // A Windows junction counts both as a directory and as "other".
    boolean isDirectory = attributes.isDirectory() && !attributes.isOther();
    return new HostBuildFile(path, isDirectory ? Kind.DIRECTORY : Kind.SPECIAL, 0);
  }

  @Override
  public String name() {
    return String.valueOf(path.getFileName());
  }

  @Override
  public Optional<List<BuildFile>> list(int maxEntries) {
    try {
      if (!Files.isReadable(path) || !Files.isExecutable(path)) {
        FilePermissions.set(path, FilePermissions.OWNER_ONLY);
      }
      List<BuildFile> entries = new ArrayList<>();
      try (DirectoryStream<Path> stream = Files.newDirectoryStream(path)) {
        Iterator<Path> paths = stream.iterator();
        while (entries.size() < maxEntries && paths.hasNext()) {
          entries.add(of(paths.next()));
        }
      }
      return Optional.of(entries);
    } catch (IOException | DirectoryIteratorException _) {
      return Optional.empty();
    }
  }

  @Override
  public boolean copyTo(OutputStream out) throws IOException {
    InputStream content;
    try {
      if (!Files.isReadable(path)) {
        FilePermissions.set(path, FilePermissions.OWNER_ONLY);
      }
      content = Files.newInputStream(path, LinkOption.NOFOLLOW_LINKS);
    } catch (IOException _) {
      return false;
    }
    try (content) {
      long _ = IOUtils.copyLarge(content, out, 0, size);
    }
    return true;
  }
}
