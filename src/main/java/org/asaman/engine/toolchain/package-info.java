/// Provides the Python, compilers and root file system that builds use. They come from the host,
/// from a container image (`--root`), or from conda-forge (`--toolchain`, `--hermetic`).
///
/// Start at [TargetSystem].
package org.asaman.engine.toolchain;
