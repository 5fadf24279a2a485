package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.process.ChildProcess;

/// The virtual environment of a Poetry project.
final class PoetryEnvironmentAdapter implements EnvironmentAdapter {

  @Override
  public Optional<Path> queryLocation(PackageManagerRunner runner) {
    return runner
        .output(Map.of(), "env", "info", "--path")
        .flatMap(PackageManagerRunner::parsePath);
  }

  @Override
  public ChildProcess.ProcessResult create(PackageManagerRunner runner, String python) {
    return runner.run(Map.of(), "env", "use", python, "--no-interaction");
  }

  @Override
  public Optional<Path> parentOfNewEnvironment(PackageManagerRunner runner) {
    return runner.config("virtualenvs.in-project").equals("true")
            || runner.config("virtualenvs.create").equals("false")
        ? Optional.empty()
        : PackageManagerRunner.parsePath(runner.config("virtualenvs.path"));
  }

  @Override
  public boolean isOwnPackage(String name) {
    return name.equals("poetry") || name.startsWith("poetry-plugin-");
  }

  @Override
  public List<String> pluginGroups() {
    return List.of("poetry.plugin", "poetry.application.plugin");
  }

  @Override
  public List<Path> locationFiles(PackageManagerConfigReader settings, Path venv) {
    List<Path> files = new ArrayList<>();
    files.add(venv.resolveSibling("envs.toml")); // Poetry stores its active environment here.
    Stream.of(
            settings.environmentVariable("POETRY_CONFIG_DIR").map(Path::of),
            settings.userConfigFolder("pypoetry"))
        .flatMap(Optional::stream)
        .forEach(folder -> files.add(folder.resolve("config.toml")));
    return files;
  }

  @Override
  public boolean createsDedicatedEnvironments() {
    return true;
  }

  @Override
  public Optional<RootInstaller> rootInstaller() {
    return Optional.of(
        new RootInstaller(
            "Poetry",
            List.of("install", "--only-root", "--no-interaction"),
            PoetryEnvironmentAdapter::needsPoetry,
            // Poetry sets up a build environment only for a build script.
            project -> PackageManagerConfigReader.readToolTable(project, "poetry").has("build")));
  }

  /// Whether no other installer can build this project: it has only Poetry's own tables, or a
  /// constraint with alternatives.
  private static boolean needsPoetry(Path project) {
    TomlTableReader file =
        PackageManagerConfigReader.readTomlIfExists(project.resolve("pyproject.toml"))
            .orElseGet(() -> TomlTableReader.parse("", ""));
    return (!file.has("build-system") && !file.has("project"))
        || file.tableAt("tool.poetry.dependencies").flatten().entrySet().stream()
            .anyMatch(entry ->
                !entry.getKey().getLast().equals("python")
                    && entry.getValue() instanceof String constraint
                    && constraint.contains("|"));
  }
}
