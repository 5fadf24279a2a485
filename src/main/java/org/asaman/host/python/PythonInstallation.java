package org.asaman.host.python;

import java.nio.file.Path;

/// The location of a Python installation. Because of symlinks, its folder can have several paths.
///
/// @param prefix the value of `sys.base_prefix` when Python is started through its real path, with
///   symlinks resolved. Builds see this value
/// @param configuredPrefix the `--prefix` that this Python was compiled with, or `sys.base_prefix`
///   if the installation was moved after compiling
public record PythonInstallation(
    Path prefix, Path configuredPrefix, PythonLdLibraryPath libraryPath) {}
