package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.index.ToolSettings;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.output.RunMemory;
import org.asaman.engine.process.ChildProcess;
import org.asaman.engine.process.SearchPath;
import org.asaman.engine.system.BuildHost;
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.snapshot.TrackedEnvironment;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.UvSettings;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// Runs the project's package manager, such as Poetry, to find or create its environment.
public record PackageManager(Installer kind, Path program, Path project, BuildHost host) {
  private static final String VARIABLES =
      "PATH|HOME|VIRTUAL_ENV|WORKON_HOME|CONDA_(PREFIX|DEFAULT_ENV)|XDG_\\w+_HOME|(UV|POETRY|PDM|PIPENV|PYENV|ASDF|MISE)_.*";

  /// Returns empty if the package manager is not installed, or if asaman can find the environment
  /// without running it. That is the case for pip, and for uv without preview features or a file
  /// named `.venv`.
  static Optional<PackageManager> of(SyncRequest request, BuildHost host) {
    Installer kind = request.installer();
    Optional<Path> executable = SearchPath.of(host.environment()).find(kind.program());
    return (switch (kind) {
          case POETRY, PDM, PIPENV -> executable;
          case UV ->
              UvSettings.of(request.input(), host.environment()).hasPreview()
                      || FileSnapshot.isRegularFile(request.root().resolve(".venv"))
                  ? Optional.of(executable.orElse(host.uv()))
                  : Optional.<Path>empty();
          case PIP -> Optional.<Path>empty();
        })
        .map(program -> new PackageManager(kind, program, request.root(), host));
  }

  /// Returns the inputs that decide where the environment is, as a cache key for its location.
  private static List<?> state(Path project, Map<String, String> environment) {
    Path dotVenv = project.resolve(".venv");
    return List.of(
        TrackedEnvironment.of(environment).matching(VARIABLES),
        SearchPath.of(environment).find("python").map(RealPath::of),
        RealPath.of(dotVenv),
        ProjectFiles.start(dotVenv, 4096));
  }

  /// Lists the files that affect which environment the package manager selects.
  Stream<Path> files(Path venv) {
    ToolSettings settings = new ToolSettings(project, host.environment(), Map.of());
    List<Path> files = new ArrayList<>(List.of(program, venv.resolve(VirtualEnvironment.CONFIG)));
    files.add(venv.resolveSibling("envs.toml")); // Poetry records its active environment here.
    Stream.of(
            "poetry.toml",
            "pdm.toml",
            "uv.toml",
            "Pipfile",
            ".env",
            ".pdm-python",
            ".python-version",
            ".tool-versions",
            "mise.toml",
            ".venv/pyvenv.cfg")
        .forEach(name -> files.add(project.resolve(name)));
    Stream.of(
            settings.variable("POETRY_CONFIG_DIR").map(Path::of),
            settings.userFolder("pypoetry"),
            settings.userFolder("pdm"))
        .flatMap(Optional::stream)
        .forEach(folder -> files.add(folder.resolve("config.toml")));
    settings
        .variable("PYENV_ROOT")
        .or(() -> settings.variable("HOME").map(home -> home + "/.pyenv"))
        .ifPresent(root -> files.add(Path.of(root, "version")));
    settings.variable("PDM_CONFIG_FILE").map(Path::of).ifPresent(files::add);
    return files.stream();
  }

  /// Returns the environment that `poetry run` or its equivalent would use; empty if none exists.
  ///
  /// The result is cached, because the package manager starts the environment's Python to find it.
  /// That is slow, and it runs the installed `.pth` files.
  Optional<Path> environment() {
    RunMemory memory =
        new RunMemory(
            host,
            List.of(
                program,
                RealPath.of(project),
                LocalProjects.name(project),
                state(project, host.environment()),
                kind == Installer.UV
                    ? ProjectFiles.start(project.resolve("pyproject.toml"), 1 << 20)
                    : ""),
            _ -> {});
    return memory
        .find(PackageManager::parsePath)
        .or(() -> {
          Optional<Path> venv = queryEnvironment();
          venv.ifPresent(folder -> {
            files(folder).forEach(memory::watch);
            memory.keep(folder.toString());
          });
          return venv;
        });
  }

  private Optional<Path> queryEnvironment() {
    return switch (kind) {
      case POETRY -> output(Map.of(), "env", "info", "--path").flatMap(PackageManager::parsePath);
      case PIPENV -> output(Map.of(), "--venv").flatMap(PackageManager::parsePath);
      // Name a nonexistent venv backend, so that PDM cannot create an environment during this
      // query.
      case PDM ->
          output(Map.of("PDM_VENV_BACKEND", "none"), "info", "--python")
              .flatMap(PackageManager::environmentOf);
      case UV ->
          output(
                  Map.of(),
                  "sync",
                  "--frozen",
                  "--dry-run",
                  "--offline",
                  "--only-dev",
                  "--output-format",
                  "json")
              .flatMap(PackageManager::parseUvReport);
      case PIP -> Optional.empty();
    };
  }

  ChildProcess.Ended create(Path python) {
    String name = python.toString();
    return switch (kind) {
      case POETRY -> run(Map.of(), "env", "use", name, "--no-interaction");
      case PIPENV -> run(Map.of(), "--python", name);
      case PDM -> run(Map.of(), "venv", "create", "--force", name);
      case UV, PIP -> run(Map.of(), "venv", "--allow-existing", "--python", name);
    };
  }

  private Optional<String> output(Map<String, String> extra, String... arguments) {
    return Optional.of(run(extra, arguments))
        .filter(result -> result.exitCode() == 0)
        .map(ChildProcess.Ended::output);
  }

  private ChildProcess.Ended run(Map<String, String> extra, String... arguments) {
    Map<String, String> variables = new HashMap<>(host.environment());
    variables.putAll(extra);
    variables.remove("FORCE_COLOR");
    variables.put("NO_COLOR", "1");
    return EnvironmentInstaller.run(program, List.of(arguments), variables, project, "");
  }

  private static Optional<Path> parseUvReport(String json) {
    try {
      return parsePath(
          JsonMapper.shared().readTree(json).at("/sync/environment/path").asString(""));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  static Optional<Path> environmentOf(String program) {
    return parsePath(program).map(Path::getParent).map(Path::getParent);
  }

  /// Parses the last line of a program's output as a path.
  private static Optional<Path> parsePath(String text) {
    return text.strip().lines().reduce((_, last) -> last).flatMap(PortablePath::parse);
  }
}
