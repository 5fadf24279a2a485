package org.asaman.engine.source.crates;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The crate versions to prefer when asaman generates a `Cargo.lock`. The component names are
/// serialized and must not change.
///
/// @param versions exact versions, each as `NAME-VERSION`
/// @param asOf the cutoff date for all other crates, applied if the registry provides publication
///   times
public record CrateVersionConstraints(List<String> versions, Optional<Instant> asOf) {
  public static final CrateVersionConstraints NEWEST =
      new CrateVersionConstraints(List.of(), Optional.empty());

  /// Returns these constraints as part of a cache key. The result is empty for [#NEWEST].
  String cacheKey() {
    return String.join(" ", versions) + asOf.map(cutoff -> " " + cutoff).orElse("");
  }
}
