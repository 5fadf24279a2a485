package org.asaman.engine.source.crates;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The exact Rust crates that one Python package is built with, as saved in asaman's lock file or
/// in a wheel's build record.
///
/// @param generatedLocks if the package has no `Cargo.lock`, asaman generates them. This maps their
///   paths to their text.
public record LockedCrates(List<RegistryCrate> crates, SortedMap<String, String> generatedLocks) {
  /// The value for a package that uses no crates.
  public static final LockedCrates NONE = new LockedCrates(List.of(), new TreeMap<>());

  public LockedCrates {
    crates = crates.stream().sorted().toList();
  }
}
