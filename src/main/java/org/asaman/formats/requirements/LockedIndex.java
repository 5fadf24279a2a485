package org.asaman.formats.requirements;

import java.util.Optional;

/// The index that a lock specifies for a package. Locks are untrusted, so this only selects one of
/// the user's configured indexes, and its URL is never contacted directly.
///
/// The component names appear in stored data, so do not rename them.
///
/// @param address the URL or path as written in the lock; may contain credentials or a
///   `${VARIABLE}`
/// @param name the name of the index in the project's settings
public record LockedIndex(Optional<String> address, Optional<String> name) {
  /// Returns the index, or empty if the lock gives neither a URL nor a name.
  public static Optional<LockedIndex> of(Optional<String> address, Optional<String> name) {
    return address.or(() -> name).map(_ -> new LockedIndex(address, name));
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
