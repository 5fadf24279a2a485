/// Resolves, downloads and unpacks conda-forge packages. Assembles them into a pinned compiler
/// toolchain, or into the root file system of a hermetic build.
///
/// Start at [CondaToolchainProvider]. In `engine/toolchain`, `client.py` calls py-rattler, and
/// `compiler.sh` and `rustc.sh` start the pinned compilers.
///
/// py-rattler resolves and unpacks the packages, and runs none of their install scripts
/// ([RattlerCondaClient]). `CondaChannelClient` downloads them, and relays the channel's index to
/// the solver. [CondaPackageDownloader] downloads and unpacks concurrently. Each package stays one
/// directory in the cache, and root file systems link to its files ([CondaFileLocator]).
///
/// Pinned compilers are passed to a build as an ordinary input directory, like its virtual
/// environment, so sandboxes and build servers need no special support for them. For a hermetic
/// build, [CondaRootfsAssembler] instead merges the packages into `/usr` of a new root file system.
/// That file system is then used like a container image given with `--root`.
///
/// Each build lock stores which revision of the `HermeticBuildRules` it uses. The following files
/// affect the bytes of hermetic wheels, so changing their output requires a new revision:
///
/// - All revisions use [CondaRootfsAssembler], [CondaPrefixRelocator], `repair.py` and
///   `portable.py`.
/// - Revision 2 adds `defaults.toml`, `hardening.specs`, `rustc.sh` and `shipping.py`.
/// - Revision 3 adds `defaults-3.toml`, `zlib.h` and `openblas64.ld`.
/// - Revision 4 adds no file here. It changes how `BuildActionFactory` calls a backend.
/// - Revision 5 adds `processors.py`, `lookahead.py`, `parallel_cython.py` and
///   `temporary_names.py`.
///
/// A package's default build settings are looked up by revision and never read from the build lock,
/// so nobody can add a setting by editing the lock. Changing which conda packages asaman pins in
/// new locks needs no new revision, but `CondaPinValidator` must still accept the old locks.
package org.asaman.build.conda;
