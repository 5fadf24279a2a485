package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.toml.TomlTableReader;

/// The file that declares a Pipenv project: its `Pipfile`, or else its `pyproject.toml`.
public sealed interface PipenvManifest permits Pipfile, PipenvPyproject {
  static Optional<PipenvManifest> readIn(Path project) {
    return Pipfile.readIn(project)
        .<PipenvManifest>map(pipfile -> pipfile)
        .or(() ->
            PyprojectDependencies.readTomlNextTo(PackageManager.PIPENV.lockIn(project))
                .filter(pyproject ->
                    pyproject.has("project")
                        || pyproject.has("dependency-groups")
                        || pyproject.tableAt("tool").has("pipenv"))
                .map(PipenvPyproject::new));
  }

  /// Returns the path of that file, which need not exist.
  static Path locateIn(Path project) {
    return readIn(project)
        .map(manifest -> Path.of(manifest.root().file()))
        .orElse(project.resolve("Pipfile"));
  }

  TomlTableReader root();

  /// Returns the package indexes. The first one is the default.
  List<TomlTableReader> sources();

  /// Returns the table with settings such as `venv_in_project`.
  TomlTableReader settings();

  /// Returns the tables that have Pipenv's own keys for a package, such as `index`.
  List<TomlTableReader> packageTables();
}
