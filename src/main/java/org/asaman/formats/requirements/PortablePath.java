package org.asaman.formats.requirements;

import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.asaman.formats.problem.ExceptionTranslator;

/// Paths as files and addresses write them: the same on every system.
public final class PortablePath {
  private PortablePath() {}

  /// How a file is called from a folder; by its whole path where it lies on another drive.
  public static String between(Path folder, Path file) {
    boolean sameDrive = Objects.equals(folder.getRoot(), file.getRoot());
    Path shown = sameDrive ? folder.relativize(file) : file;
    return shown.toString().replace(file.getFileSystem().getSeparator(), "/");
  }

  /// The path of a `file:` URL as a file system takes it: Windows has `/C:/wheels` without the
  /// first slash.
  public static String ofUrl(String path, FileSystem files) {
    boolean drive = files.getSeparator().equals("\\") && path.matches("/[A-Za-z]:.*");
    return drive ? path.substring(1) : path;
  }

  /// A path from a file or a program. Empty for no text, or one with control characters.
  public static Optional<Path> parse(String text) {
    return text.matches("\\P{Cc}+") ? ExceptionTranslator.parse(() -> Path.of(text)) : Optional.empty();
  }
}
