package org.asaman.build.source.crates;

import java.util.List;
import java.util.SortedMap;
import org.asaman.formats.digest.Digest;
import org.asaman.host.pins.RegistryCrate;

/// The crates and configuration that Cargo needs to build a package offline.
///
/// @param crates the registry crates in the package's `Cargo.lock` files, sorted
/// @param tree the cached vendor directory, with one folder per crate
/// @param configuration a Cargo `config.toml` that points to the vendor directory
/// @param targetsNativeCpu true if the package's own configuration sets `target-cpu=native`
/// @param generatedLocks the `Cargo.lock` files that asaman generated, by path; empty if the
///   package has its own
public record VendoredCrates(
    List<RegistryCrate> crates,
    List<OtherCrate> otherCrates,
    boolean usesGit,
    Digest tree,
    Digest configuration,
    boolean targetsNativeCpu,
    SortedMap<String, Digest> generatedLocks) {}
