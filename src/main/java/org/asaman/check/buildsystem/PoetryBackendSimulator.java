package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.BoundaryVersions;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;

/// Predicts the wheel that poetry-core builds from `[tool.poetry]`. The `setup.py` that old Poetry
/// versions generate is ignored, because it only repeats those settings.
final class PoetryBackendSimulator implements BuildBackendSimulator {
  @Override
  public DeclaredProjectMetadata simulate(BuildSimulationContext context) {
    ProjectFileReader projectFiles = context.projectFiles();
    PredictedWheelContents predictedContents = context.predictedContents();
    TomlTableReader poetrySettings = context.pyproject().tableAt("tool.poetry");
    Map<String, List<String>> formatsByIncludedFile = findIncludedFiles(context, poetrySettings);
    Set<String> excludedFiles = findExcludedFiles(projectFiles, poetrySettings);
    Set<String> wheelOnlyFiles = new HashSet<>();
    addPackages(context, poetrySettings, excludedFiles, wheelOnlyFiles);
    // A package file that matches both `include` and `exclude` is still installed inside its
    // package.
    predictedContents.addOptionalPackageFiles(
        projectFiles,
        path -> formatsByIncludedFile.containsKey(path) && excludedFiles.contains(path));
    Set<String> packageFiles =
        predictedContents.files().values().stream()
            .map(PredictedWheelContents.PredictedFile::sourcePath)
            .collect(Collectors.toSet());
    formatsByIncludedFile.forEach((path, formats) -> {
      if (!packageFiles.contains(path)) {
        // Before poetry-core 2, an `include` without a `format` sometimes applied to the wheel too,
        // so such files are optional.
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
          predictedContents.nativeBinaries.inferFromNativeSources(projectFiles);
          CythonAndMypycModuleFinder.markModulesFromBuildScripts(context);
        });
    DeclaredProjectMetadata metadata = PoetryMetadataReader.read(context.pyproject());
    return context.backendModule().equals("poetry_dynamic_versioning")
        ? metadata.withoutVersion()
        : metadata;
  }

  @Override
  public List<Hint> hintsToExclude(BuildSimulationContext context, UnwantedFolder folder) {
    ProjectFileReader projectFiles = context.projectFiles();
    TomlTableReader settings = context.pyproject().tableAt("tool.poetry");
    // `include` wins over `exclude` and over git's ignore rules.
    List<Hint> hints = new ArrayList<>();
    for (String pattern :
        settings.mapStringsAndTables("include", path -> path, entry -> entry.string("path"))) {
      if (findMatchingFiles(projectFiles, pattern).anyMatch(folder::contains)) {
        hints.add(
            Hint.of(
                folder.purpose() + ", narrow '" + pattern + "' in `include` of `[tool.poetry]`"));
      }
    }
    Set<String> excluded = findExcludedFiles(projectFiles, settings);
    if (settings.tables("packages").stream()
        .map(entry -> entry.optionalString("from").orElse("") + "/" + entry.string("include"))
        .flatMap(pattern -> findMatchingFiles(projectFiles, pattern))
        .anyMatch(path -> folder.filesInGit().contains(path) && !excluded.contains(path))) {
      List<String> patterns = UnwantedFolder.append(readExcludePatterns(settings), folder.path());
      hints.add(folder.listHint(context.pyproject(), "tool.poetry", "exclude", patterns));
    }
    return hints;
  }

  private static Set<String> findExcludedFiles(
      ProjectFileReader projectFiles, TomlTableReader poetrySettings) {
    return readExcludePatterns(poetrySettings).stream()
        .flatMap(pattern -> findMatchingFiles(projectFiles, pattern))
        .collect(Collectors.toSet());
  }

  /// Returns the patterns in Poetry's `exclude` setting. Skips table entries such as `{ path =
  /// "docs" }`, because poetry-core treats such a table as literal text, which excludes no file.
  private static List<String> readExcludePatterns(TomlTableReader poetrySettings) {
    return poetrySettings.mapStringsAndTables("exclude", pattern -> pattern, _ -> "").stream()
        .filter(pattern -> !pattern.isEmpty())
        .toList();
  }

  /// Finds the files that Poetry's `include` option may add to the wheel.
  ///
  /// @return a map from each file's path to its `format` setting, such as `["sdist", "wheel"]`
  private static Map<String, List<String>> findIncludedFiles(
      BuildSimulationContext context, TomlTableReader poetrySettings) {
    ProjectFileReader projectFiles = context.projectFiles();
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

  /// Adds the configured `packages` to the predicted wheel, defaulting to the module named after
  /// the project.
  ///
  /// @param wheelOnlyFiles receives the files that belong in the wheel but not in the sdist
  private static void addPackages(
      BuildSimulationContext context,
      TomlTableReader poetrySettings,
      Set<String> excludedFiles,
      Set<String> wheelOnlyFiles) {
    ProjectFileReader projectFiles = context.projectFiles();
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
            String wheelDirectory = entry.optionalString("to").orElse("") + "/";
            predictedContents.addFile(
                wheelDirectory + ProjectFileReader.relativize(sourceRoot, path), path);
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
                  file -> !excludedFiles.contains(file) && !FileKind.isPycOrInPycache(file)));
    }
  }

  private static void addFileScripts(
      ProjectFileReader projectFiles,
      PredictedWheelContents predictedContents,
      TomlTableReader scripts) {
    scripts.keys().stream()
        .filter(scripts::isTable)
        .map(scripts::table)
        .filter(script -> script.optionalString("type").equals(Optional.of("file")))
        .map(script -> ArchiveMemberPaths.normalize(script.string("reference")))
        .filter(projectFiles::hasFile)
        .forEach(path ->
            predictedContents.addFile(
                InstalledLayout.SCRIPTS + ArchiveMemberPaths.fileName(path), path));
  }

  /// Returns true if the project's `pyproject.toml` is compatible with poetry-core 1.x.
  private static boolean mayUsePoetryCore1(BuildSimulationContext context) {
    // poetry-core 1.x ignores `[project]`, so it needs the name in `[tool.poetry]`.
    return context.pyproject().tableAt("tool.poetry").has("name")
        && context.pyproject().tableAt("build-system").strings("requires").stream()
            .map(DeclaredRequirement::parse)
            .filter(requirement ->
                requirement.requiredPackage().name().matches("poetry(-core)?")
                    && requirement.markers().isEmpty())
            .flatMap(requirement -> requirement.versionAlternatives().stream())
            .allMatch(specifiers ->
                BoundaryVersions.of("2 " + specifiers)
                    .anyMatch(version ->
                        version.matches("[01](\\..*)?") && specifiers.contains(version)));
  }

  private static boolean appliesToFormat(String format, TomlTableReader entry) {
    return !entry.has("format") || entry.stringOrStrings("format").contains(format);
  }

  private static Stream<String> findMatchingFiles(ProjectFileReader projectFiles, String pattern) {
    return projectFiles.glob(pattern, true).stream()
        .flatMap(path -> projectFiles.listFiles(path).stream())
        .filter(path -> !FileKind.isPycOrInPycache(path));
  }
}
