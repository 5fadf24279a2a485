/// Downloads and vendors a package's Rust crates, so that its build needs no network. Cargo
/// downloads the crates in a sandbox, after asaman has removed untrusted URLs from each
/// `Cargo.toml`. asaman then verifies the crates' checksums.
///
/// Start at [CrateVendorer]. `fetch.py` and `update.py`, in the resource directory `engine/crates`,
/// run Cargo.
///
/// Cargo does the download, because only Cargo knows its registries ([CrateFetcher]).
/// [GitCrateVendorer] checks out the crates that come from git. [LockedCrates] is what the build
/// lock stores, and [OtherCrateFinder] adds the crates from git and the crates vendored in the
/// sdist, for the SBOM.
///
/// For `--upgrade CRATE`, [CrateUpdater] has Cargo update a crate, and returns a [CrateUpdate] with
/// a patch of `Cargo.lock`. A [HeldBackCrate] says why a crate stays below its newest release.
package org.asaman.build.source.crates;
