/// Resolves, downloads and unpacks conda-forge packages. Assembles them into a pinned compiler
/// toolchain, or into the root file system of a hermetic build.
///
/// Start at [CondaToolchainProvider].
package org.asaman.engine.toolchain.conda;
