package org.asaman.proof.project;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.proof.model.FileExecutionRisk;

/// What a project declares to compile. Modules are paths, as [ArchiveMemberPaths#toModulePath]
/// gives them.
public final class DeclaredCompileTargets {
  private static final Pattern NATIVE_SOURCE_PATTERN =
      Pattern.compile("(?i)[^.].*\\.(c|cc|cpp|cxx|mm|rs|pyx|go|f|f90|zig|cu|nim)");

  /// Declared by name.
  final Set<String> extensionModules = new TreeSet<>();

  /// The Python modules that Cython or mypyc compiles.
  final Set<String> compiledPythonModules = new TreeSet<>();

  /// Programs in the folder of scripts.
  final Set<String> executables = new TreeSet<>();

  /// The files that extension modules are compiled from.
  final Set<String> sourceFiles = new TreeSet<>();

  /// mypyc adds modules of its own, whose names end in `__mypyc`.
  boolean usesMypyc;

  /// Whether code chooses the names.
  boolean hasDynamicTargets;

  /// For build code that nothing here can read: it compiles if it has something to compile.
  void inferFromNativeSources(TrackingProjectFileReader projectFiles) {
    hasDynamicTargets |=
        projectFiles.tree.paths().stream()
            .anyMatch(path ->
                NATIVE_SOURCE_PATTERN.matcher(path).matches()
                    && !FileExecutionRisk.isTestOrSample(path));
  }

  public boolean hasAnyTarget() {
    return hasDynamicTargets
        || !extensionModules.isEmpty()
        || !compiledPythonModules.isEmpty()
        || !executables.isEmpty();
  }

  public boolean hasDynamicTargets() {
    return hasDynamicTargets;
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

  /// Whether this allows all that another does.
  public boolean containsAllTargetsOf(DeclaredCompileTargets other) {
    return (hasDynamicTargets || !other.hasDynamicTargets)
        && extensionModules.containsAll(other.extensionModules)
        && compiledPythonModules.containsAll(other.compiledPythonModules)
        && executables.containsAll(other.executables);
  }

  /// The sources that a pattern selects here, and not in another tree. An sdist may have Cython's
  /// output in place of a `.pyx` file.
  public Stream<String> findSourcesMissingFrom(DeclaredCompileTargets other) {
    return sourceFiles.stream()
        .filter(path ->
            NATIVE_SOURCE_PATTERN.matcher(path).matches()
                && !path.endsWith(".pyx")
                && !other.sourceFiles.contains(path));
  }
}
