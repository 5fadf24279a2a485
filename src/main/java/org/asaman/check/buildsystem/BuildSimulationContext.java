package org.asaman.check.buildsystem;

import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredProjectMetadata;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;

/// The state used while predicting which files a project's wheel will contain.
///
/// @param backendModule the top-level module of the build backend, such as `hatchling`
/// @param predictedContents collects the predicted files
record BuildSimulationContext(
    ProjectFileReader projectFiles,
    TomlTableReader pyproject,
    String backendModule,
    Set<String> buildRequirementNames,
    PredictedWheelContents predictedContents,
    ProjectBuildScripts buildScripts) {
  /// Returns the project name from `pyproject.toml`, or the name on the package index if that file
  /// declares none.
  String projectName() {
    return pyproject
        .tableAt("project")
        .optionalString("name")
        .orElse(projectFiles.release.name().value());
  }

  /// Returns the metadata in the `[project]` table, with its `dynamic` fields unknown.
  DeclaredProjectMetadata readProjectTable() {
    return DeclaredProjectMetadata.fromPyproject(pyproject, DeclaredProjectMetadata.UNKNOWN);
  }

  BuildSimulationContext withFiles(FileTree files) {
    return new BuildSimulationContext(
        new ProjectFileReader(files, projectFiles.release),
        pyproject,
        backendModule,
        buildRequirementNames,
        predictedContents,
        buildScripts);
  }

  /// Returns the project name as a module name, such as `foo_bar` for `Foo-Bar`.
  String moduleName() {
    return ProjectName.normalize(projectName()).replace('-', '_');
  }

  /// Adds a copy of a source file or directory to the predicted wheel.
  ///
  /// @param wheelPath the destination inside the wheel
  /// @param fileFilter selects the source files to include
  void addFilesToWheel(String sourcePath, String wheelPath, Predicate<String> fileFilter) {
    String normalizedSource = ArchiveMemberPaths.normalize(sourcePath);
    projectFiles.listFiles(normalizedSource).stream()
        .filter(fileFilter)
        .forEach(path ->
            predictedContents.addFile(
                wheelPath + "/" + path.substring(normalizedSource.length()), path));
  }

  /// Returns the path of the named package or single-file module, searching the project root and
  /// then `src`.
  Optional<String> findModule(String name) {
    return Stream.of(name, name + ".py", "src/" + name, "src/" + name + ".py")
        .filter(path ->
            path.endsWith(".py") ? projectFiles.hasFile(path) : projectFiles.hasDirectory(path))
        .findFirst();
  }
}
