package org.asaman.formats.project;

import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.InputFile;

/// Canonicalizes paths so that they can be compared.
public final class PathCanonicalizer {
  private PathCanonicalizer() {}

  /// Returns the absolute path with symlinks resolved. A path that does not exist is only made
  /// absolute and normalized.
  public static Path of(Path path) {
    return InputFile.realPathOf(path);
  }

  /// Returns the absolute path with symlinks resolved in the parent folders only.
  public static Path resolveParent(Path path) {
    Path absolutePath = path.toAbsolutePath().normalize();
    return of(absolutePath.resolveSibling("")).resolve(String.valueOf(absolutePath.getFileName()));
  }

  /// Returns true if the path or an ancestor resolves into `/proc`, where symlinks have different
  /// targets for each process.
  public static boolean passesThroughProc(Path path) {
    return Stream.iterate(path, Objects::nonNull, Path::getParent)
        .anyMatch(ancestor -> of(ancestor).startsWith("/proc"));
  }
}
