package org.asaman.check.input;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;

/// What the checks need to know about a project and this machine.
///
/// @param inputs the requirements of each dependency file, filtered for `python`
/// @param python the Python that the wheels are installed into
/// @param isReadableByUv whether uv can parse the settings of a lock file's project
public record CheckSession(
    List<InterpreterFilteredRequirements> inputs,
    PythonInterpreter python,
    PackageIndexClient index,
    DiskCacheStore store,
    Predicate<Path> isReadableByUv) {}
