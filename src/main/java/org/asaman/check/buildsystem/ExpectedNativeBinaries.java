package org.asaman.check.buildsystem;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.wheel.TestFiles;

/// The extension modules and executables that a project's build is expected to compile. Module
/// names use slashes, such as `pkg/_speedups`.
public final class ExpectedNativeBinaries {
  private static final Pattern NATIVE_SOURCE_PATTERN =
      Pattern.compile("(?i)[^.].*\\.(c|cc|cpp|cxx|mm|rs|pyx|go|f|f90|zig|cu|nim)");

  /// The extension modules that the build settings declare by name.
  final Set<String> extensionModules = new TreeSet<>();

  /// The Python modules that Cython or mypyc compiles.
  final Set<String> compiledPythonModules = new TreeSet<>();

  /// The names of the compiled executables that are installed into the scripts directory.
  final Set<String> executables = new TreeSet<>();

  /// The files that extension modules are compiled from.
  final Set<String> sourceFiles = new TreeSet<>();

  /// True if the project uses mypyc, which adds helper modules whose names end in `__mypyc`.
  boolean usesMypyc;

  /// True if the build may compile additional binaries whose names cannot be determined without
  /// running it.
  boolean mayHaveUnknownBinaries;

  /// Guesses whether the build compiles native binaries, by looking for source files such as `.c`
  /// or `.rs`. Used when the build scripts cannot be analyzed.
  void inferFromNativeSources(ProjectFileReader projectFiles) {
    mayHaveUnknownBinaries |=
        projectFiles.tree.paths().stream()
            .anyMatch(path ->
                NATIVE_SOURCE_PATTERN.matcher(path).matches() && !TestFiles.isTestOrSample(path));
  }

  public boolean mayHaveBinaries() {
    return mayHaveUnknownBinaries
        || !extensionModules.isEmpty()
        || !compiledPythonModules.isEmpty()
        || !executables.isEmpty();
  }

  public boolean mayHaveUnknownBinaries() {
    return mayHaveUnknownBinaries;
  }

  public boolean usesMypyc() {
    return usesMypyc;
  }

  public boolean hasModule(String module) {
    return extensionModules.contains(module) || compiledPythonModules.contains(module);
  }

  public boolean hasExecutable(String name) {
    return executables.contains(name);
  }

  /// Returns true if these binaries include every extension module and executable that `otherBuild`
  /// compiles.
  public boolean containsAll(ExpectedNativeBinaries otherBuild) {
    return (mayHaveUnknownBinaries || !otherBuild.mayHaveUnknownBinaries)
        && extensionModules.containsAll(otherBuild.extensionModules)
        && compiledPythonModules.containsAll(otherBuild.compiledPythonModules)
        && executables.containsAll(otherBuild.executables);
  }

  /// Returns the source files of these binaries, such as `speedups.c`, that `otherBuild` does not
  /// compile.
  public Stream<String> findSourcesMissingFrom(ExpectedNativeBinaries otherBuild) {
    // Ignore `.pyx` files, because an sdist may ship the C files that Cython generated from them
    // instead.
    return sourceFiles.stream()
        .filter(path ->
            NATIVE_SOURCE_PATTERN.matcher(path).matches()
                && !path.endsWith(".pyx")
                && !otherBuild.sourceFiles.contains(path));
  }
}
