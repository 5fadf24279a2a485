/// Creates the reproducible, relocatable virtual environments that build backends run in. An
/// environment is first computed as a file listing, and is written to disk only when needed.
///
/// Start at [BuildEnvironmentFactory]. `engine/environment/compile.py` compiles the bytecode.
///
/// [WheelInstallSimulator] computes the file listing. It must list exactly the files that uv would
/// install, because the listing is part of a build's cache key.
///
/// On disk, an environment is a small directory with shared packages mounted into it
/// ([VenvWriter]). These directories share equal files as hard links, so nothing may change a file
/// in place.
package org.asaman.build.buildenv.venv;
