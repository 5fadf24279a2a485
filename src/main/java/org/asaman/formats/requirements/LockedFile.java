package org.asaman.formats.requirements;

import java.time.Instant;
import java.util.Optional;

/// The name and hash of a wheel or sdist, as listed in a lock file such as `uv.lock`. Installers
/// select a file by name and then verify its hash.
///
/// Do not rename this record or its fields: its `toString()` is part of a cache key.
///
/// @param uploaded when the file was uploaded to the index, according to the lock file
public record LockedFile(String name, Hash hash, Optional<Instant> uploaded) {
  public LockedFile(String name, Hash hash) {
    this(name, hash, Optional.empty());
  }
}
