package org.asaman.proof.project;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// poetry-core reads `[tool.poetry]`. The `setup.py` that its old versions generate says nothing
/// more.
final class PoetryBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    TrackingProjectFileReader projectFiles = context.projectFiles();
    PredictedWheelContents predictedContents = context.predictedContents();
    TomlTableReader poetrySettings = context.pyproject().tableAt("tool.poetry");
    Map<String, List<String>> formatsByIncludedFile = findIncludedFiles(context, poetrySettings);
    Set<String> excludedFiles =
        poetrySettings.strings("exclude").stream()
            .flatMap(pattern -> findMatchingFiles(projectFiles, pattern))
            .collect(Collectors.toSet());
    Set<String> wheelOnlyFiles = new HashSet<>();
    addPackages(context, poetrySettings, excludedFiles, wheelOnlyFiles);
    // An included file of a package keeps its place there, even if a pattern excludes it.
    predictedContents.addOptionalPackageFiles(
        projectFiles,
        path -> formatsByIncludedFile.containsKey(path) && excludedFiles.contains(path));
    Set<String> packageFiles =
        predictedContents.files().values().stream()
            .map(PredictedWheelContents.PredictedFile::sourcePath)
            .collect(Collectors.toSet());
    formatsByIncludedFile.forEach((path, formats) -> {
      if (!packageFiles.contains(path)) {
        // Before version 2, a pattern without a format also applied to the wheel in some cases.
        predictedContents.addFile(
            path,
            path,
            formats.isEmpty()
                ? PredictedWheelContents.ExpectedPresence.OPTIONAL
                : PredictedWheelContents.ExpectedPresence.ALWAYS);
        if (!formats.contains("sdist")) {
          wheelOnlyFiles.add(path);
        }
      }
    });
    predictedContents.sdistOmissionFilter = wheelOnlyFiles::contains;
    addFileScripts(projectFiles, predictedContents, poetrySettings.tableAt("scripts"));
    (poetrySettings.isString("build")
            ? poetrySettings.optionalString("build")
            : poetrySettings.tableAt("build").optionalString("script"))
        .ifPresent(script -> {
          context.buildScripts().addEntryScript(script);
          predictedContents.markIncomplete();
          predictedContents.compileTargets.inferFromNativeSources(projectFiles);
          CompiledPythonModuleFinder.markModulesFromBuildScripts(context);
        });
    DeclaredProjectMetadata metadata = PoetryMetadataReader.read(context.pyproject());
    return context.backendModule().equals("poetry_dynamic_versioning")
        ? metadata.withoutVersion()
        : metadata;
  }

  /// Maps each file that `include` may put in the wheel to the formats that its pattern names.
  private static Map<String, List<String>> findIncludedFiles(
      BuildSimulationContext context, TomlTableReader poetrySettings) {
    TrackingProjectFileReader projectFiles = context.projectFiles();
    Map<String, List<String>> formatsByIncludedFile = new TreeMap<>();
    poetrySettings
        .mapStringsAndTables(
            "include",
            path -> Map.entry(path, List.<String>of()),
            entry -> Map.entry(entry.string("path"), entry.stringOrStrings("format")))
        .stream()
        .filter(entry ->
            (entry.getValue().isEmpty() && mayUsePoetryCore1(context))
                || entry.getValue().contains("wheel"))
        .forEach(entry ->
            findMatchingFiles(projectFiles, entry.getKey())
                .forEach(path -> formatsByIncludedFile.put(path, entry.getValue())));
    return formatsByIncludedFile;
  }

  /// Installs the listed packages, or else the module that is named after the project.
  ///
  /// @param wheelOnlyFiles receives the files that the sdist leaves out
  private static void addPackages(
      BuildSimulationContext context,
      TomlTableReader poetrySettings,
      Set<String> excludedFiles,
      Set<String> wheelOnlyFiles) {
    TrackingProjectFileReader projectFiles = context.projectFiles();
    PredictedWheelContents predictedContents = context.predictedContents();
    List<TomlTableReader> packages =
        poetrySettings.tables("packages").stream()
            .filter(entry -> appliesToFormat("wheel", entry))
            .toList();
    for (TomlTableReader entry : packages) {
      String sourceRoot = entry.optionalString("from").orElse("");
      findMatchingFiles(projectFiles, sourceRoot + "/" + entry.string("include"))
          .filter(path -> !excludedFiles.contains(path))
          .forEach(path -> {
            predictedContents.addFile(
                entry.optionalString("to").orElse("")
                    + "/"
                    + TrackingProjectFileReader.relativize(sourceRoot, path),
                path);
            if (!appliesToFormat("sdist", entry)) {
              wheelOnlyFiles.add(path);
            }
          });
    }
    if (packages.isEmpty()) {
      context
          .findModule(context.moduleName())
          .ifPresent(path ->
              context.addFilesToWheel(
                  path,
                  ArchiveMemberPaths.fileName(path),
                  file ->
                      !excludedFiles.contains(file) && !BuildSimulationContext.isBytecode(file)));
    }
  }

  private static void addFileScripts(
      TrackingProjectFileReader projectFiles,
      PredictedWheelContents predictedContents,
      TomlTableReader scripts) {
    scripts.keys().stream()
        .filter(scripts::isTable)
        .map(scripts::table)
        .filter(script -> script.optionalString("type").equals(Optional.of("file")))
        .map(script -> ArchiveMemberPaths.normalize(script.string("reference")))
        .filter(projectFiles::hasFile)
        .forEach(path ->
            predictedContents.addFile(".data/scripts/" + ArchiveMemberPaths.fileName(path), path));
  }

  /// Version 1 needs a name in its own table, and ignores `[project]`.
  private static boolean mayUsePoetryCore1(BuildSimulationContext context) {
    return context.pyproject().tableAt("tool.poetry").has("name")
        && context.pyproject().tableAt("build-system").strings("requires").stream()
            .map(DeclaredRequirement::parse)
            .filter(requirement ->
                requirement.requiredPackage().name().matches("poetry(-core)?")
                    && requirement.markers().isEmpty())
            .flatMap(requirement -> requirement.versionAlternatives().stream())
            .allMatch(specifiers ->
                RequirementSetComparer.generateBoundaryVersions("2 " + specifiers)
                    .anyMatch(version ->
                        version.matches("[01](\\..*)?") && specifiers.contains(version)));
  }

  private static boolean appliesToFormat(String format, TomlTableReader entry) {
    return !entry.has("format") || entry.stringOrStrings("format").contains(format);
  }

  private static Stream<String> findMatchingFiles(
      TrackingProjectFileReader projectFiles, String pattern) {
    return projectFiles.glob(pattern, true).stream()
        .flatMap(path -> projectFiles.listFiles(path).stream())
        .filter(path -> !BuildSimulationContext.isBytecode(path));
  }
}
