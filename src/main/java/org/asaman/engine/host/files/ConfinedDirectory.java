package org.asaman.engine.host.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.problem.AsamanException;

/// A folder that is filled by paths which others chose: whatever links are in it already, nothing
/// is written outside.
public record ConfinedDirectory(Path path) {

  /// Refuses a path that is no plain file on this system, such as `nul` or `a:b` on Windows.
  public static void requireName(String path) {
    OperatingSystem system = OperatingSystem.current();
    if (!Stream.of(path.split("/")).allMatch(system::allowsName)) {
      throw AsamanException.badFile(
          path, "cannot be the name of a file on " + system, "build this package on Linux");
    }
  }

  /// Where a file or link is to be made; the folders above it are there.
  public Path place(String file) throws IOException {
    requireName(file);
    int slash = file.lastIndexOf('/');
    if (slash > 0) {
      folder(file.substring(0, slash));
    }
    return path.resolve(file);
  }

  /// Makes a folder that anyone may enter, and those above it, where they are not there yet.
  public void folder(String folder) throws IOException {
    requireName(folder);
    Path made = path.resolve(folder);
    if (!Files.isDirectory(made, LinkOption.NOFOLLOW_LINKS)) {
      Path _ = FilePermissions.folder(place(folder));
    }
  }
}
