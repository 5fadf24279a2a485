package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.process.ChildProcess;

/// The virtual environment of a PDM project.
final class PdmEnvironmentAdapter implements EnvironmentAdapter {

  @Override
  public Optional<Path> queryLocation(PackageManagerRunner runner) {
    // Name a nonexistent venv backend, so that PDM cannot create an environment during this query.
    return runner
        .output(Map.of("PDM_VENV_BACKEND", "none"), "info", "--python")
        .flatMap(PdmEnvironmentAdapter::environmentOf)
        .filter(folder -> Files.exists(folder.resolve("pyvenv.cfg")) || usesBasePython(runner));
  }

  /// Returns true if PDM is set up to work without a virtual environment. It also names its base
  /// Python if it has only not created the environment yet.
  private boolean usesBasePython(PackageManagerRunner runner) {
    return alternativeLocation(runner.project()).filter(Files::exists).isPresent()
        || Files.exists(runner.project().resolve("__pypackages__"))
        || runner.config("python.use_venv").equalsIgnoreCase("false");
  }

  @Override
  public ChildProcess.ProcessResult create(PackageManagerRunner runner, String python) {
    return runner.run(Map.of(), "venv", "create", "--force", python);
  }

  @Override
  public Optional<Path> parentOfNewEnvironment(PackageManagerRunner runner) {
    return runner.config("venv.in_project").equalsIgnoreCase("false")
        ? PackageManagerRunner.parsePath(runner.config("venv.location"))
        : Optional.empty();
  }

  @Override
  public boolean isOwnPackage(String name) {
    return name.equals("pdm");
  }

  @Override
  public List<String> pluginGroups() {
    return List.of("pdm");
  }

  @Override
  public boolean fallsBackToDotVenv() {
    // PDM ignores a `.venv` with the wrong Python. Use it anyway, so that the mismatch is reported.
    return true;
  }

  @Override
  public Optional<Path> alternativeLocation(Path project) {
    return environmentOf(ProjectDependencyFiles.readPrefix(project.resolve(".pdm-python"), 4096));
  }

  @Override
  public List<Path> locationFiles(PackageManagerConfigReader settings, Path venv) {
    List<Path> files = new ArrayList<>();
    files.add(settings.folder().resolve(".pdm-python"));
    settings.userConfigFolder("pdm").ifPresent(folder -> files.add(folder.resolve("config.toml")));
    settings.environmentVariable("PDM_CONFIG_FILE").map(Path::of).ifPresent(files::add);
    return files;
  }

  private static Optional<Path> environmentOf(String program) {
    return PackageManagerRunner.parsePath(program).map(Path::getParent).map(Path::getParent);
  }
}
