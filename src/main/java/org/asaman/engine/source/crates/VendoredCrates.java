package org.asaman.engine.source.crates;

import java.util.List;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;

/// The crates and configuration that Cargo needs to build a package offline.
///
/// @param crates the registry crates in the package's lock files, sorted
/// @param tree the cached vendor directory, with one folder per crate as in a Cargo directory
///   source
/// @param configuration a Cargo `config.toml` that points to the vendor directory
/// @param targetsNativeCpu true if the package's own configuration sets `target-cpu=native`
/// @param generatedLocks each `Cargo.lock` that asaman generated because the package ships none, by
///   path in the source tree
public record VendoredCrates(
    List<Crate> crates,
    boolean usesGit,
    Digest tree,
    Digest configuration,
    boolean targetsNativeCpu,
    SortedMap<String, Digest> generatedLocks) {}
