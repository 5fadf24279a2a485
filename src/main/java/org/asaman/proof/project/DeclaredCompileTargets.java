package org.asaman.proof.project;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.proof.model.FileExecutionRisk;

/// What a project declares to compile. Modules are paths, as [ArchiveMemberPaths#module] gives
/// them.
public final class DeclaredCompileTargets {
  private static final Pattern SOURCE =
      Pattern.compile("(?i)[^.].*\\.(c|cc|cpp|cxx|mm|rs|pyx|go|f|f90|zig|cu|nim)");

  /// Declared by name.
  final Set<String> modules = new TreeSet<>();

  /// The Python modules that Cython or mypyc compiles.
  final Set<String> fromPython = new TreeSet<>();

  /// Programs in the folder of scripts.
  final Set<String> programs = new TreeSet<>();

  /// The files that extension modules are compiled from.
  final Set<String> sources = new TreeSet<>();

  /// mypyc adds modules of its own, whose names end in `__mypyc`.
  boolean mypyc;

  /// Whether code chooses the names.
  boolean unnamed;

  /// For build code that nothing here can read: it compiles if it has something to compile.
  void assumeFromSources(TrackingProjectFileReader project) {
    unnamed |=
        project.tree.paths().stream()
            .anyMatch(
                path -> SOURCE.matcher(path).matches() && !FileExecutionRisk.isTestOrSample(path));
  }

  public boolean anything() {
    return unnamed || !modules.isEmpty() || !fromPython.isEmpty() || !programs.isEmpty();
  }

  public boolean isUnnamed() {
    return unnamed;
  }

  public boolean usesMypyc() {
    return mypyc;
  }

  public boolean hasModule(String module) {
    return modules.contains(module) || fromPython.contains(module);
  }

  public boolean hasProgram(String name) {
    return programs.contains(name);
  }

  /// Whether this allows all that another does.
  public boolean includes(DeclaredCompileTargets other) {
    return (unnamed || !other.unnamed)
        && modules.containsAll(other.modules)
        && fromPython.containsAll(other.fromPython)
        && programs.containsAll(other.programs);
  }

  /// The sources that a pattern selects here, and not in another tree. An sdist may have Cython's
  /// output in place of a `.pyx` file.
  public Stream<String> sourcesBeyond(DeclaredCompileTargets other) {
    return sources.stream()
        .filter(path ->
            SOURCE.matcher(path).matches()
                && !path.endsWith(".pyx")
                && !other.sources.contains(path));
  }
}
