/// Provides the Python, compilers and root file system that builds use. They come from the host,
/// from a container image (`--root`), or from conda-forge (`--toolchain`, `--hermetic`).
///
/// Start at [TargetSystem]. `build/conda` downloads and assembles the packages of conda-forge.
///
/// There are four kinds of target system: [LocalMachineTargetSystem], [ContainerImageTargetSystem],
/// [PinnedCompilerTargetSystem] and [HermeticTargetSystem]. Code that runs builds never checks
/// which kind it has. Instead, it calls [TargetSystem] to get a Python, a root file system or an
/// executor, and to query the remaining differences, as with `bundlesLibraries()`.
package org.asaman.build.toolchain;
