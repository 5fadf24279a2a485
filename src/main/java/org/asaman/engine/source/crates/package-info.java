/// Downloads and vendors a package's Rust crates, so that its build needs no network. Cargo
/// downloads the crates in a sandbox, after asaman has removed untrusted URLs from each
/// `Cargo.toml`. asaman then verifies the crates' checksums.
///
/// Start at [CrateVendorer].
package org.asaman.engine.source.crates;
