package org.asaman.engine.source.crates;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The Rust crates that a build lock or build record pins for one package.
///
/// @param generatedLocks the text of each `Cargo.lock` that asaman generated because the package
///   ships none, by path in the source tree
public record LockedCrates(List<Crate> crates, SortedMap<String, String> generatedLocks) {
  /// The value for a package that uses no crates.
  public static final LockedCrates NONE = new LockedCrates(List.of(), new TreeMap<>());

  public LockedCrates {
    crates = crates.stream().sorted().toList();
  }
}
