package org.asaman.engine.source.crates;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The exact Rust crates that one Python package is built with, as saved in asaman's lock file or
/// in a wheel's build record.
///
/// @param generatedLocks the contents of the `Cargo.lock` files that asaman generated, by path;
///   empty if the package ships its own
public record LockedCrates(List<RegistryCrate> crates, SortedMap<String, String> generatedLocks) {
  /// The value for a package that uses no crates.
  public static final LockedCrates NONE = new LockedCrates(List.of(), new TreeMap<>());

  public LockedCrates {
    crates = crates.stream().sorted().toList();
  }
}
