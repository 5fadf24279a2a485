package org.asaman.proof.project;

import org.asaman.proof.tree.FilePaths;

/// Finds the Python modules that build code compiles, where it does not list them plainly. Only
/// these may have machine code in their place.
final class FromPython {
  private FromPython() {}

  /// Cython compiles a module that has its own `.pyx` or `.pxd` file, or that the code names.
  static void byFiles(Build build) {
    build
        .plan()
        .files()
        .forEach((installed, entry) -> {
          String stem = entry.source().replaceFirst("\\.py$", "");
          if (entry.source().endsWith(".py")
              && (build.folder().has(stem + ".pyx")
                  || build.folder().has(stem + ".pxd")
                  || (build.plan().compiled.unnamed && build.folder().has(stem + ".c")))) {
            FilePaths.module(installed).ifPresent(build.plan().compiled.fromPython::add);
          }
        });
  }

  /// The same for Python code that imports a compiler.
  static void byCode(Build build) {
    if (build.code().mentions("mypyc")
        && build.tools().stream().anyMatch(tool -> tool.startsWith("mypy"))) {
      all(build);
    } else if (build.plan().compiled.unnamed) {
      byFiles(build);
    }
  }

  static void all(Build build) {
    build.plan().compiled.mypyc = true;
    build.plan().files().keySet().stream()
        .filter(path -> path.endsWith(".py"))
        .forEach(path -> FilePaths.module(path).ifPresent(build.plan().compiled.fromPython::add));
  }
}
