package org.asaman.check.buildsystem;

/// Guesses which of a project's `.py` files Cython or mypyc compiles, so that verification can
/// accept a native extension in place of each such file.
final class CythonAndMypycModuleFinder {
  private CythonAndMypycModuleFinder() {}

  /// Marks the Python modules that Cython probably compiles, such as a `foo.py` with a `foo.pxd`
  /// next to it.
  static void markCythonModules(BuildSimulationContext context) {
    PredictedWheelContents predictedContents = context.predictedContents();
    predictedContents.markCompiledIf((_, sourcePath) -> {
      String stem = sourcePath.replaceFirst("\\.py$", "");
      return sourcePath.endsWith(".py")
          && (context.projectFiles().hasFile(stem + ".pyx")
              || context.projectFiles().hasFile(stem + ".pxd")
              || (predictedContents.nativeBinaries.mayHaveUnknownBinaries
                  && context.projectFiles().hasFile(stem + ".c")));
    });
  }

  /// Marks the Python modules that the project's build scripts probably compile with mypyc or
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
    context.predictedContents().markCompiledIf((wheelPath, _) -> wheelPath.endsWith(".py"));
  }
}
