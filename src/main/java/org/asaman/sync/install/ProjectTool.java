package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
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
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.sync.read.SyncRequest;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// The program that manages a project's environment. It says where that is, and makes a missing
/// one.
public record ProjectTool(Installer kind, Path program, Path project, BuildHost host) {
  private static final Pattern VARIABLES =
      Pattern.compile(
          "PATH|HOME|VIRTUAL_ENV|WORKON_HOME|CONDA_(PREFIX|DEFAULT_ENV)|XDG_\\w+_HOME|(UV|POETRY|PDM|PIPENV|PYENV|ASDF|MISE)_.*");

  /// Empty if it is not installed, or has no choice. uv has one only with a preview feature.
  static Optional<ProjectTool> of(SyncRequest request, BuildHost host) {
    Installer kind = request.installer();
    Optional<Path> found = SearchPath.of(host.environment()).find(kind.program());
    return (switch (kind) {
          case POETRY, PDM, PIPENV -> found;
          case UV ->
              UvSettings.of(request, host.environment()).hasPreview()
                  ? Optional.of(found.orElse(host.uv()))
                  : Optional.<Path>empty();
          case PIP -> Optional.<Path>empty();
        })
        .map(program -> new ProjectTool(kind, program, request.root(), host));
  }

  /// What decides a tool's answer, beside its [#files].
  public static List<?> state(Path project, Map<String, String> environment) {
    Map<String, String> variables = new TreeMap<>(environment);
    variables.keySet().removeIf(VARIABLES.asMatchPredicate().negate());
    Path usual = project.resolve(".venv");
    return List.of(
        variables,
        SearchPath.of(environment).find("python").map(RealPath::of),
        RealPath.of(usual),
        ProjectFiles.start(usual, 4096));
  }

  /// The files that decide its answer. Poetry keeps its choice beside the environment.
  Stream<Path> files(Path answer) {
    ToolSettings settings = new ToolSettings(project, host.environment(), Map.of());
    List<Path> files =
        new ArrayList<>(
            List.of(
                program,
                answer.resolve(VirtualEnvironment.CONFIG),
                answer.resolveSibling("envs.toml")));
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

  /// The folder that its `run` would use; empty if it would make one.
  ///
  /// The answer is remembered, as the tool starts the environment's Python for it. That is slow,
  /// and runs the `.pth` files there.
  Optional<Path> environment() {
    RunMemory memory =
        new RunMemory(
            host.store(),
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
        .find(ProjectTool::path)
        .or(() -> {
          Optional<Path> answer = ask();
          answer.ifPresent(folder -> {
            files(folder).forEach(memory::watch);
            memory.keep(folder.toString());
          });
          return answer;
        });
  }

  private Optional<Path> ask() {
    return switch (kind) {
      case POETRY -> output(Map.of(), "env", "info", "--path").flatMap(ProjectTool::path);
      case PIPENV -> output(Map.of(), "--venv").flatMap(ProjectTool::path);
      // With an unknown backend, PDM fails where it would make an environment with any Python.
      case PDM ->
          output(Map.of("PDM_VENV_BACKEND", "none"), "info", "--python")
              .flatMap(ProjectTool::aroundPython);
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
              .flatMap(ProjectTool::inReport);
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

  private Optional<String> output(Map<String, String> more, String... arguments) {
    return Optional.of(run(more, arguments))
        .filter(ended -> ended.exitCode() == 0)
        .map(ChildProcess.Ended::output);
  }

  private ChildProcess.Ended run(Map<String, String> more, String... arguments) {
    Map<String, String> variables = new HashMap<>(host.environment());
    variables.putAll(more);
    variables.remove("FORCE_COLOR");
    variables.put("NO_COLOR", "1");
    return EnvironmentInstaller.run(program, List.of(arguments), variables, project, "");
  }

  private static Optional<Path> inReport(String json) {
    try {
      return path(JsonMapper.shared().readTree(json).at("/sync/environment/path").asString(""));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  static Optional<Path> aroundPython(String program) {
    return path(program).map(Path::getParent).map(Path::getParent);
  }

  /// The last line of a text, as a path.
  private static Optional<Path> path(String text) {
    return text.strip().lines().reduce((_, last) -> last).flatMap(PortablePath::parse);
  }
}
