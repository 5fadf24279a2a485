package org.asaman.formats.requirements;

import java.time.Instant;
import java.util.Optional;

/// A wheel or sdist that a lock lists. An installer selects the file by name and then verifies its
/// hash.
///
/// The names of this record and its components appear in stored data, so do not rename them.
///
/// @param uploaded the upload time according to the lock
public record LockedFile(String name, Hash hash, Optional<Instant> uploaded) {
  public LockedFile(String name, Hash hash) {
    this(name, hash, Optional.empty());
  }
}
