/// Downloads and vendors the Rust crates that a package depends on, so that its build needs no
/// network. Cargo downloads them in a sandbox that sees only sanitized manifests, and asaman
/// verifies their checksums.
///
/// Start at [CrateVendorer].
package org.asaman.engine.source.crates;
