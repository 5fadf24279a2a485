package org.asaman.formats.requirements;

import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.asaman.formats.problem.ExceptionTranslator;

/// Converts between native paths and the platform-independent form used in files and URLs.
public final class PortablePath {
  private PortablePath() {}

  /// Returns the path of `file` relative to `folder`, with forward slashes. Returns the full path
  /// if the file is on another drive.
  public static String relativize(Path folder, Path file) {
    boolean sameDrive = Objects.equals(folder.getRoot(), file.getRoot());
    Path path = sameDrive ? folder.relativize(file) : file;
    return path.toString().replace(file.getFileSystem().getSeparator(), "/");
  }

  /// Converts the path of a `file:` URL to a native path. On Windows, `/C:/wheels` becomes
  /// `C:/wheels`.
  public static String fromUrlPath(String path, FileSystem fileSystem) {
    boolean hasDriveLetter = fileSystem.getSeparator().equals("\\") && path.matches("/[A-Za-z]:.*");
    return hasDriveLetter ? path.substring(1) : path;
  }

  /// Parses a path read from a file or from a program's output. Returns empty if the text is empty,
  /// contains control characters or is not a valid path.
  public static Optional<Path> parse(String text) {
    return text.matches("\\P{Cc}+")
        ? ExceptionTranslator.tryParse(() -> Path.of(text))
        : Optional.empty();
  }
}
