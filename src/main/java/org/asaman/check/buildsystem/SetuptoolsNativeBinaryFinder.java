package org.asaman.check.buildsystem;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.PartiallyKnownList;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.toml.TomlTableReader;

/// Finds the extension modules and executables that a setuptools project compiles.
record SetuptoolsNativeBinaryFinder(
    BuildSimulationContext context, SetuptoolsProjectOptions options) {
  /// Adds the project's extension modules and executables to the predicted wheel contents.
  ///
  /// @param hasCustomBuildCommands true if the project may override commands such as `build_ext`
  void addNativeBinaries(boolean hasCustomBuildCommands) {
    ExpectedNativeBinaries nativeBinaries = context.predictedContents().nativeBinaries;
    SetupPyArgumentFlattener flattener = new SetupPyArgumentFlattener(context.projectFiles());
    for (TomlTableReader module :
        context.pyproject().tableAt("tool.setuptools").tables("ext-modules")) {
      nativeBinaries.extensionModules.add(module.string("name").replace('.', '/'));
    }
    TomlTableReader rustSettings = context.pyproject().tableAt("tool.setuptools-rust");
    nativeBinaries.mayHaveUnknownBinaries =
        rustSettings.has("ext-modules")
            || rustSettings.has("bins")
            || Stream.of("cffi_modules", "rust_extensions", "libraries", "milksnake_tasks")
                .anyMatch(options::hasOption);
    rustSettings.tables("bins").stream()
        .filter(binTarget -> binTarget.isString("target"))
        .forEach(binTarget -> nativeBinaries.executables.add(binTarget.string("target")));
    String packagePrefix = options.get("ext_package").asText().map(name -> name + ".").orElse("");
    SetupPyExpressionValue extModules = options.get("ext_modules");
    nativeBinaries.mayHaveUnknownBinaries |=
        options.hasOption("ext_modules") && flattener.flatten(extModules).mayHaveUnknownItems();
    for (SetupPyExpressionValue value : flattener.collectReachableValues(extModules)) {
      if (value instanceof SetupPyExpressionValue.NativeExtension extension) {
        SetupPyExpressionValue name = extension.name();
        SetupPyExpressionValue sources = extension.sources();
        PartiallyKnownList<String> names = flattener.flattenToStrings(name);
        for (String moduleName : names.possibleItems()) {
          nativeBinaries.extensionModules.add((packagePrefix + moduleName).replace('.', '/'));
        }
        nativeBinaries.mayHaveUnknownBinaries |=
            names.mayHaveUnknownItems()
                || name.isNoneOrAbsent()
                || names.possibleItems().stream().anyMatch(PathGlobMatcher::containsWildcard);
        boolean usesMypyc = extension.calleeName().equals("mypycify");
        nativeBinaries.usesMypyc |= usesMypyc;
        if (usesMypyc && flattener.flattenToStrings(sources).mayHaveUnknownItems()) {
          CythonAndMypycModuleFinder.markAllAsMypycCompiled(context);
        }
        markCompiledPythonModules(flattener.collectReachableStrings(sources));
        flattener.collectReachableStrings(sources).stream()
            .map(ArchiveMemberPaths::normalize)
            .forEach(nativeBinaries.sourceFiles::add);
      }
    }
    if (hasCustomBuildCommands) {
      nativeBinaries.inferFromNativeSources(context.projectFiles());
    }
    if (nativeBinaries.mayHaveUnknownBinaries) {
      CythonAndMypycModuleFinder.markCythonModules(context);
    }
  }

  private void markCompiledPythonModules(List<String> sources) {
    Set<String> paths =
        sources.stream()
            .filter(path -> path.endsWith(".py") || path.endsWith(".pyx"))
            .flatMap(path -> context.projectFiles().globFiles(path, false).stream())
            .collect(Collectors.toSet());
    if (!paths.isEmpty()) {
      context.projectFiles().consumeSteps(20L * context.predictedContents().files().size());
      context.predictedContents().markCompiledIf((_, sourcePath) -> paths.contains(sourcePath));
    }
  }
}
