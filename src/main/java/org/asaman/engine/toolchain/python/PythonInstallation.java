package org.asaman.engine.toolchain.python;

import java.nio.file.Path;

/// The location of a Python installation. Because of symlinks, the two prefixes may be different
/// paths to the same folder.
///
/// @param prefix `sys.base_prefix` when the real binary is started, as in a build environment
/// @param configuredPrefix the prefix that this Python was compiled with
public record PythonInstallation(
    Path prefix, Path configuredPrefix, PythonLibraryPath libraryPath) {}
