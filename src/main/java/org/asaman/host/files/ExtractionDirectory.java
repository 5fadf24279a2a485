package org.asaman.host.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.host.process.OperatingSystem;

/// A directory into which untrusted files are extracted.
///
/// This class refuses to create a folder where a symlink exists, but does not fully prevent path
/// traversal. Callers must reject paths that contain `..` or pass through a symlink.
public record ExtractionDirectory(Path path) {

  /// Throws if the path contains a name that this OS reserves or forbids, such as `nul` or `a:b` on
  /// Windows.
  public static void requireValidPath(String path) {
    OperatingSystem system = OperatingSystem.current();
    if (!Stream.of(path.split("/")).allMatch(system::isValidFileName)) {
      throw AsamanException.badFile(
          path,
          "this file name is not allowed on " + system,
          Hint.of("build this package on Linux"));
    }
  }

  /// Creates the parent folders for a new file or symlink, and returns its full path.
  public Path prepareFile(String relativePath) throws IOException {
    requireValidPath(relativePath);
    int slash = relativePath.lastIndexOf('/');
    if (slash > 0) {
      createFolders(relativePath.substring(0, slash));
    }
    return path.resolve(relativePath);
  }

  /// Creates a folder and any missing parents, with permissions `rwxr-xr-x`.
  public void createFolders(String relativePath) throws IOException {
    requireValidPath(relativePath);
    Path target = path.resolve(relativePath);
    if (!Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
      Path _ = FilePermissions.createPublicFolder(prepareFile(relativePath));
    }
  }

  /// Creates `file` as a hard link to `existing`. Returns false if linking fails.
  public boolean tryHardLink(String file, Path existing) throws IOException {
    Path link = prepareFile(file);
    try {
      Files.createLink(link, existing);
      return true;
    } catch (IOException | UnsupportedOperationException _) {
      return false;
    }
  }
}
