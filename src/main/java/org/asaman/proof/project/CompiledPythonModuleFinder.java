package org.asaman.proof.project;

import org.asaman.proof.tree.ArchiveMemberPaths;

/// Finds the Python modules that build code compiles, where it does not list them plainly. Only
/// these may have machine code in their place.
final class CompiledPythonModuleFinder {
  private CompiledPythonModuleFinder() {}

  /// Cython compiles a module that has its own `.pyx` or `.pxd` file, or that the code names.
  static void byFiles(BuildSimulationContext build) {
    build
        .plan()
        .files()
        .forEach((installed, entry) -> {
          String stem = entry.source().replaceFirst("\\.py$", "");
          if (entry.source().endsWith(".py")
              && (build.folder().has(stem + ".pyx")
                  || build.folder().has(stem + ".pxd")
                  || (build.plan().compiled.unnamed && build.folder().has(stem + ".c")))) {
            ArchiveMemberPaths.module(installed).ifPresent(build.plan().compiled.fromPython::add);
          }
        });
  }

  /// The same for Python code that imports a compiler.
  static void byCode(BuildSimulationContext build) {
    if (build.code().mentions("mypyc")
        && build.tools().stream().anyMatch(tool -> tool.startsWith("mypy"))) {
      all(build);
    } else if (build.plan().compiled.unnamed) {
      byFiles(build);
    }
  }

  static void all(BuildSimulationContext build) {
    build.plan().compiled.mypyc = true;
    build.plan().files().keySet().stream()
        .filter(path -> path.endsWith(".py"))
        .forEach(path ->
            ArchiveMemberPaths.module(path).ifPresent(build.plan().compiled.fromPython::add));
  }
}
