package org.asaman.engine.toolchain.python;

import java.nio.file.Path;

/// The location of a Python installation. Because of symlinks, the two prefixes may be different
/// paths to the same folder.
///
/// @param prefix the value of `sys.base_prefix` during builds, which run the real Python binary
///   rather than a symlink
/// @param configuredPrefix the `--prefix` that this Python was compiled with
public record PythonInstallation(
    Path prefix, Path configuredPrefix, PythonSharedLibraryPath libraryPath) {}
