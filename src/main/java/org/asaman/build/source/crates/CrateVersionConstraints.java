package org.asaman.build.source.crates;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The crate versions to prefer when asaman generates a `Cargo.lock`.
///
/// Do not rename these fields: they are JSON keys that affect the cache key of a build.
///
/// @param versions exact versions, such as `itoa-1.0.9`
/// @param asOf for all other crates, ignore versions published after this time. This works only if
///   the registry reports publication times.
public record CrateVersionConstraints(List<String> versions, Optional<Instant> asOf) {
  public static final CrateVersionConstraints NEWEST =
      new CrateVersionConstraints(List.of(), Optional.empty());

  /// Returns these constraints as text for a cache key, or an empty string if there are none.
  String cacheKey() {
    return String.join(" ", versions) + asOf.map(cutoff -> " " + cutoff).orElse("");
  }
}
