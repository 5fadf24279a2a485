package org.asaman.formats.requirements;

import java.nio.file.Path;
import java.util.Optional;

/// A project that is installed from a local folder.
public record LocalFolder(Path path, boolean editable) {
  public static LocalFolder editableAt(Path path) {
    return new LocalFolder(path, /* editable= */ true);
  }

  /// Resolves a path or `file:` URL relative to the lock file's folder. Returns empty for any other
  /// URL.
  public static Optional<LocalFolder> resolve(String location, boolean editable, Path lockFile) {
    return new DirectReference(Optional.empty(), location, editable, Optional.empty())
        .resolvePath(lockFile.resolveSibling(""))
        .map(path -> new LocalFolder(path, editable));
  }
}
