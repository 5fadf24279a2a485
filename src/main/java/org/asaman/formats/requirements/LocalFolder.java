package org.asaman.formats.requirements;

import java.nio.file.Path;
import java.util.Optional;

/// A project that is installed from a folder on this machine.
public record LocalFolder(Path path, boolean editable) {
  public static LocalFolder editableAt(Path path) {
    return new LocalFolder(path, /* editable= */ true);
  }

  /// Empty unless the place that a lock names is a path or a `file:` URL.
  public static Optional<LocalFolder> of(String place, boolean editable, Path lock) {
    return new DirectReference(Optional.empty(), place, editable, Optional.empty())
        .path(lock.resolveSibling(""))
        .map(path -> new LocalFolder(path, editable));
  }
}
