package org.asaman.engine.toolchain.python;

import java.nio.file.Path;

/// The location of a Python installation.
///
/// @param prefix the value of `sys.base_prefix` during builds
/// @param configuredPrefix the `--prefix` that this Python was compiled with. It may be a symlink
///   to the same folder
public record PythonInstallation(
    Path prefix, Path configuredPrefix, PythonLdLibraryPath libraryPath) {}
