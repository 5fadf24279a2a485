package org.asaman.engine.source.crates;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// What a `Cargo.lock` should have that asaman makes for a source.
///
/// @param versions each as `NAME-VERSION`
/// @param asOf other crates get their versions of this moment, if the registry dates them
public record CrateVersionConstraints(List<String> versions, Optional<Instant> asOf) {
  public static final CrateVersionConstraints NEWEST = new CrateVersionConstraints(List.of(), Optional.empty());

  /// Empty for the newest.
  String key() {
    return String.join(" ", versions) + asOf.map(moment -> " " + moment).orElse("");
  }
}
