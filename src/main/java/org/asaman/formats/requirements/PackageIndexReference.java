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
public record PackageIndexReference(Optional<String> address, Optional<String> name) {
  /// Returns the index, or empty if the lock gives neither a URL nor a name.
  public static Optional<PackageIndexReference> of(Optional<String> address, Optional<String> name) {
    return address.or(() -> name).map(_ -> new PackageIndexReference(address, name));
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
