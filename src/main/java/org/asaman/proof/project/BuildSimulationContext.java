package org.asaman.proof.project;

import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileTree;

/// What a [BuildBackendSimulator] reads, and what it fills in.
///
/// @param backendModule the top module of `build-backend`
/// @param buildRequirementNames the names of the build requirements
record BuildSimulationContext(
    TrackingProjectFileReader projectFiles,
    TomlTableReader pyproject,
    String backendModule,
    Set<String> buildRequirementNames,
    PredictedWheelContents predictedContents,
    ProjectBuildScripts buildScripts) {
  /// The project's name as the settings spell it.
  String projectName() {
    return pyproject
        .tableAt("project")
        .optionalString("name")
        .orElse(projectFiles.release.name().value());
  }

  BuildSimulationContext withFiles(FileTree files) {
    return new BuildSimulationContext(
        new TrackingProjectFileReader(files, projectFiles.release),
        pyproject,
        backendModule,
        buildRequirementNames,
        predictedContents,
        buildScripts);
  }

  /// The normalised name, as a module.
  String moduleName() {
    return ProjectName.normalize(projectName()).replace('-', '_');
  }

  /// Installs a file, or all files below a folder, at a place.
  void addFilesToWheel(String sourcePath, String wheelPath, Predicate<String> fileFilter) {
    String normalizedSource = ArchiveMemberPaths.normalize(sourcePath);
    projectFiles.listFiles(normalizedSource).stream()
        .filter(fileFilter)
        .forEach(path ->
            predictedContents.addFile(
                wheelPath + "/" + path.substring(normalizedSource.length()), path));
  }

  /// The package or single module of a name, in the top folder or in `src`.
  Optional<String> findModule(String name) {
    return Stream.of(name, name + ".py", "src/" + name, "src/" + name + ".py")
        .filter(path ->
            path.endsWith(".py") ? projectFiles.hasFile(path) : projectFiles.hasDirectory(path))
        .findFirst();
  }

  static boolean isBytecode(String path) {
    return path.endsWith(".pyc") || ("/" + path).contains("/__pycache__/");
  }
}
