package org.asaman.proof.buildsystem;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.proof.result.FileExecutionRisk;

/// The extension modules and executables that a project's build compiles. Modules are identified by
/// paths such as `pkg/_speedups`; see [ArchiveMemberPaths#toModulePath].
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

  /// True if build code computes the names of the compile targets, so the names are unknown without
  /// a build.
  boolean mayHaveUnknownBinaries;

  /// Assumes that the build compiles unknown targets if the project has native sources, such as C
  /// or Rust files, outside its tests and samples. Used for build code that cannot be analyzed.
  void inferFromNativeSources(ProjectFileReader projectFiles) {
    mayHaveUnknownBinaries |=
        projectFiles.tree.paths().stream()
            .anyMatch(path ->
                NATIVE_SOURCE_PATTERN.matcher(path).matches()
                    && !FileExecutionRisk.isTestOrSample(path));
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

  /// Returns true if every compile target of `other` is also declared in this object.
  public boolean containsAll(ExpectedNativeBinaries other) {
    return (mayHaveUnknownBinaries || !other.mayHaveUnknownBinaries)
        && extensionModules.containsAll(other.extensionModules)
        && compiledPythonModules.containsAll(other.compiledPythonModules)
        && executables.containsAll(other.executables);
  }

  /// Returns the native source files that this project compiles and `other` does not. Ignores
  /// `.pyx` files, because an sdist may ship Cython's output instead.
  public Stream<String> findSourcesMissingFrom(ExpectedNativeBinaries other) {
    return sourceFiles.stream()
        .filter(path ->
            NATIVE_SOURCE_PATTERN.matcher(path).matches()
                && !path.endsWith(".pyx")
                && !other.sourceFiles.contains(path));
  }
}
