package org.asaman.proof.buildsystem;

import org.asaman.formats.archive.ArchiveMemberPaths;

/// Guesses which of a project's `.py` files Cython or mypyc compiles, so that verification can
/// accept a native extension in place of each such file.
final class CythonAndMypycModuleFinder {
  private CythonAndMypycModuleFinder() {}

  /// Records which Python modules Cython probably compiles, such as a `foo.py` with a `foo.pxd`
  /// next to it.
  static void markCythonModules(BuildSimulationContext context) {
    context
        .predictedContents()
        .files()
        .forEach((wheelPath, entry) -> {
          String stem = entry.sourcePath().replaceFirst("\\.py$", "");
          if (entry.sourcePath().endsWith(".py")
              && (context.projectFiles().hasFile(stem + ".pyx")
                  || context.projectFiles().hasFile(stem + ".pxd")
                  || (context.predictedContents().nativeBinaries.mayHaveUnknownBinaries
                      && context.projectFiles().hasFile(stem + ".c")))) {
            ArchiveMemberPaths.toModulePath(wheelPath)
                .ifPresent(context.predictedContents().nativeBinaries.compiledPythonModules::add);
          }
        });
  }

  /// Records which Python modules the project's build scripts probably compile with mypyc or
  /// Cython.
  static void markModulesFromBuildScripts(BuildSimulationContext context) {
    if (context.buildScripts().mentionsInCode("mypyc")
        && context.buildRequirementNames().stream()
            .anyMatch(requirementName -> requirementName.startsWith("mypy"))) {
      markAllAsMypycCompiled(context);
    } else if (context.predictedContents().nativeBinaries.mayHaveUnknownBinaries) {
      markCythonModules(context);
    }
  }

  static void markAllAsMypycCompiled(BuildSimulationContext context) {
    context.predictedContents().nativeBinaries.usesMypyc = true;
    context.predictedContents().files().keySet().stream()
        .filter(path -> path.endsWith(".py"))
        .forEach(path ->
            ArchiveMemberPaths.toModulePath(path)
                .ifPresent(context.predictedContents().nativeBinaries.compiledPythonModules::add));
  }
}
