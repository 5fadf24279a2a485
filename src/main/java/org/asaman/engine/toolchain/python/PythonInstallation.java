package org.asaman.engine.toolchain.python;

import java.nio.file.Path;

/// Where a Python is installed. With symbolic links, one folder has several names.
///
/// @param prefix `sys.base_prefix` when the real binary starts, as in a build environment
/// @param configuredPrefix the name that the folder had when this Python was compiled
public record PythonInstallation(Path prefix, Path configuredPrefix, PythonLibraryPath libraryPath) {}
