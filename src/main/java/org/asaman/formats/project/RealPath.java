package org.asaman.formats.project;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/// The one spelling of a path, by which two paths can be compared.
public final class RealPath {
  private RealPath() {}

  /// Absolute and without links. A path that does not exist keeps its links.
  public static Path of(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException _) {
      return path.toAbsolutePath().normalize();
    }
  }

  /// The same, where the last name stays even if it is a link.
  public static Path ofEntry(Path path) {
    Path absolute = path.toAbsolutePath().normalize();
    return of(absolute.resolveSibling("")).resolve(String.valueOf(absolute.getFileName()));
  }

  /// Whether a path passes through a folder whose links lead elsewhere for each process.
  public static boolean dependsOnProcess(Path path) {
    return Stream.iterate(path, Objects::nonNull, Path::getParent)
        .anyMatch(each -> of(each).startsWith("/proc"));
  }
}
