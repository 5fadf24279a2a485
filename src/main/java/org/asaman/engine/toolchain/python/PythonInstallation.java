package org.asaman.engine.toolchain.python;

import java.nio.file.Path;

/// The location of a Python installation. Because of symlinks, the two prefixes may be different
/// paths to the same folder.
///
/// @param prefix `sys.base_prefix` when Python is started by its symlink-free path, as builds do
/// @param configuredPrefix the `--prefix` that this Python was compiled with
public record PythonInstallation(
    Path prefix, Path configuredPrefix, PythonSharedLibraryPath libraryPath) {}
