package org.asaman.formats.requirements;

import java.time.Instant;
import java.util.Optional;

/// A hash and the file name that a lock gives to it. An installer chooses by the name and checks
/// the hash.
///
/// @param uploaded the upload time that the lock states
public record LockedFile(String name, Hash hash, Optional<Instant> uploaded) {
  public LockedFile(String name, Hash hash) {
    this(name, hash, Optional.empty());
  }
}
