package org.asaman.formats.requirements;

import java.nio.file.Path;
import java.util.Optional;

/// A project that is installed from a local folder.
public record LocalProjectFolder(Path path, boolean editable) {
  public static LocalProjectFolder editableAt(Path path) {
    return new LocalProjectFolder(path, /* editable= */ true);
  }

  /// Resolves a path or `file:` URL relative to the lock file's folder. Returns empty for any other
  /// URL.
  public static Optional<LocalProjectFolder> resolve(
      String location, boolean editable, Path lockFile) {
    return new UrlOrPathRequirement(Optional.empty(), location, editable, Optional.empty())
        .resolvePath(lockFile.resolveSibling(""))
        .map(path -> new LocalProjectFolder(path, editable));
  }
}
