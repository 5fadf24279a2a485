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
/// A pinned toolchain is an input directory of the action, like the build environment. So sandboxes
/// and build servers need no special support for it. For a hermetic build, [CondaRootfsAssembler]
/// puts the packages into `/usr`, and the rest works as with `--root`.
///
/// A build lock names its revision of the [HermeticBuildRules]. These files decide the bytes of
/// hermetic wheels, so a change to their output needs a new revision:
///
/// - All revisions use [CondaRootfsAssembler], [CondaPrefixRelocator], `repair.py` and
///   `portable.py`.
/// - Revision 2 adds `defaults.toml`, `hardening.specs`, `rustc.sh` and `shipping.py`.
/// - Revision 3 adds `defaults-3.toml`, `zlib.h` and `openblas64.ld`.
/// - Revision 4 adds no file here. It changes how `BuildActionFactory` calls a backend.
///
/// The default settings come from the revision and never from the lock, so an edited lock cannot
/// add a setting. Changing which packages a new lock pins needs no new revision, but
/// `CondaPinValidator` must still accept the pins of old locks.
package org.asaman.engine.conda;
