package org.asaman.formats.requirements;

import java.util.Optional;

/// The index that a lock names for a package. A lock is untrusted: this selects among the indexes
/// that the user configured, and is never contacted by itself.
///
/// @param address as the lock spells it: it may be a path, or hold a login or a `${VARIABLE}`
/// @param name the name of the source in the project's settings
public record LockedIndex(Optional<String> address, Optional<String> name) {
  /// Empty if the lock states neither.
  public static Optional<LockedIndex> of(Optional<String> address, Optional<String> name) {
    return address.or(() -> name).map(_ -> new LockedIndex(address, name));
  }

  /// The address without login and query, or else the name.
  @Override
  public String toString() {
    return address
        .map(text -> text.replaceFirst("(?s)//.*@", "//").replaceFirst("(?s)[?#].*", ""))
        .or(() -> name)
        .orElse("");
  }
}
