package org.asaman.proof.buildsystem;

import org.asaman.proof.compare.filetree.ArchiveMemberPaths;

/// Infers which Python modules Cython or mypyc compiles when the build scripts do not list them
/// explicitly. A wheel may replace only these modules with native extensions.
final class CompiledPythonModuleFinder {
  private CompiledPythonModuleFinder() {}

  /// Marks each Python module with a matching `.pyx` or `.pxd` file as compiled. A matching `.c`
  /// file also counts if the build script computes its extension names.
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

  /// Marks all Python modules as compiled if the build scripts use mypyc. Otherwise looks for
  /// Cython modules if the scripts compute their extension names.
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
