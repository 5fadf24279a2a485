package org.asaman.proof.project;

import org.asaman.proof.tree.ArchiveMemberPaths;

/// Finds the Python modules that build code compiles, where it does not list them plainly. Only
/// these may have machine code in their place.
final class CompiledPythonModuleFinder {
  private CompiledPythonModuleFinder() {}

  /// Cython compiles a module that has its own `.pyx` or `.pxd` file, or that the code names.
  static void markCythonModules(BuildSimulationContext context) {
    context
        .predictedContents()
        .files()
        .forEach((wheelPath, entry) -> {
          String stem = entry.sourcePath().replaceFirst("\\.py$", "");
          if (entry.sourcePath().endsWith(".py")
              && (context.projectFiles().hasFile(stem + ".pyx")
                  || context.projectFiles().hasFile(stem + ".pxd")
                  || (context.predictedContents().compileTargets.hasDynamicTargets
                      && context.projectFiles().hasFile(stem + ".c")))) {
            ArchiveMemberPaths.toModulePath(wheelPath)
                .ifPresent(context.predictedContents().compileTargets.compiledPythonModules::add);
          }
        });
  }

  /// The same for Python code that imports a compiler.
  static void markModulesFromBuildScripts(BuildSimulationContext context) {
    if (context.buildScripts().mentionsInCode("mypyc")
        && context.buildRequirementNames().stream()
            .anyMatch(requirementName -> requirementName.startsWith("mypy"))) {
      markAllAsMypycCompiled(context);
    } else if (context.predictedContents().compileTargets.hasDynamicTargets) {
      markCythonModules(context);
    }
  }

  static void markAllAsMypycCompiled(BuildSimulationContext context) {
    context.predictedContents().compileTargets.usesMypyc = true;
    context.predictedContents().files().keySet().stream()
        .filter(path -> path.endsWith(".py"))
        .forEach(path ->
            ArchiveMemberPaths.toModulePath(path)
                .ifPresent(context.predictedContents().compileTargets.compiledPythonModules::add));
  }
}
