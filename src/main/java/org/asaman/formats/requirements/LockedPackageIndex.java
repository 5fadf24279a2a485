package org.asaman.formats.requirements;

import java.util.Optional;

/// The package index that a lock file such as `uv.lock` names for a package.
///
/// Lock files are untrusted, so asaman never contacts this URL directly. It only uses it to choose
/// among the indexes that the user has configured.
///
/// Do not rename these fields: they are stored as JSON keys.
///
/// @param address the URL or path as written in the lock; may contain credentials or a
///   `${VARIABLE}`
/// @param name the name of the index in the project's settings
public record LockedPackageIndex(Optional<String> address, Optional<String> name) {
  /// Creates a reference to an index, or returns empty if both arguments are empty.
  public static Optional<LockedPackageIndex> of(Optional<String> address, Optional<String> name) {
    return address.or(() -> name).map(_ -> new LockedPackageIndex(address, name));
  }

  /// Returns the URL without credentials and query, or the index name if there is no URL.
  @Override
  public String toString() {
    return address
        .map(url -> url.replaceFirst("(?s)//.*@", "//").replaceFirst("(?s)[?#].*", ""))
        .or(() -> name)
        .orElse("");
  }
}
