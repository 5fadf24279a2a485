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
/// @param module the top module of `build-backend`
/// @param tools the names of the build requirements
record BuildSimulationContext(
    TrackingProjectFileReader folder,
    TomlTableReader pyproject,
    String module,
    Set<String> tools,
    PredictedWheelContents plan,
    ProjectBuildScripts code) {
  /// The project's name as the settings spell it.
  String name() {
    return pyproject
        .tableAt("project")
        .optionalString("name")
        .orElse(folder.release.name().value());
  }

  BuildSimulationContext withFiles(FileTree files) {
    return new BuildSimulationContext(
        new TrackingProjectFileReader(files, folder.release), pyproject, module, tools, plan, code);
  }

  /// The normalised name, as a module.
  String moduleName() {
    return ProjectName.normalize(name()).replace('-', '_');
  }

  /// Installs a file, or all files below a folder, at a place.
  void copy(String source, String installed, Predicate<String> wanted) {
    String from = ArchiveMemberPaths.normal(source);
    folder.files(from).stream()
        .filter(wanted)
        .forEach(path -> plan.install(installed + "/" + path.substring(from.length()), path));
  }

  /// The package or single module of a name, in the top folder or in `src`.
  Optional<String> findModule(String name) {
    return Stream.of(name, name + ".py", "src/" + name, "src/" + name + ".py")
        .filter(path -> path.endsWith(".py") ? folder.has(path) : folder.hasFolder(path))
        .findFirst();
  }

  static boolean isBytecode(String path) {
    return path.endsWith(".pyc") || ("/" + path).contains("/__pycache__/");
  }
}
