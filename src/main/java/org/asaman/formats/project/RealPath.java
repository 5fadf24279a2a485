package org.asaman.formats.project;

import java.io.IOException;
import java.nio.file.Path;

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
}
