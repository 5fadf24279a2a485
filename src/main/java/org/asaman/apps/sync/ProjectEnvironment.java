package org.asaman.apps.sync;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.process.OperatingSystem;
import org.asaman.engine.process.SearchPath;
import org.asaman.engine.python.PythonRequest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.proof.check.installed.VirtualEnvironment;

/// The virtual environment that the project's installer would use. It may not exist yet.
///
/// @param isOwn false for an activated one outside the project, which may serve others too
record ProjectEnvironment(Path folder, boolean isOwn) {
  static ProjectEnvironment find(SyncRequest request, Map<String, String> variables) {
    Path project = request.project();
    Path usual = project.resolve(".venv");
    if (request.installer() == Installer.UV) {
      return new ProjectEnvironment(
          variable(variables, "UV_PROJECT_ENVIRONMENT").map(project::resolve).orElse(usual),
          request.input().endsWith("uv.lock"));
    }
    Optional<Path> active = variable(variables, "VIRTUAL_ENV");
    if (active.isPresent()) {
      Path real = RealPath.of(active.get());
      boolean inside = RealPath.of(project).equals(real.getParent());
      return new ProjectEnvironment(
          inside ? project.resolve(String.valueOf(real.getFileName())) : active.get(), inside);
    }
    Optional<Path> other =
        Files.exists(usual) || !request.install()
            ? Optional.empty()
            : switch (request.installer()) {
              case POETRY -> ask(project, variables, "poetry", "env", "info", "--path");
              case PIPENV -> ask(project, variables, "pipenv", "--venv");
              case PDM ->
                  path(ProjectFiles.start(project.resolve(".pdm-python"), 4096))
                      .map(Path::getParent)
                      .map(Path::getParent);
              case PIP, UV -> Optional.of(project.resolve("venv"));
            };
    // `pdm use` can name the environment of any project.
    return other
        .filter(VirtualEnvironment::isEnvironment)
        .map(found -> new ProjectEnvironment(found, request.installer() != Installer.PDM))
        .orElse(new ProjectEnvironment(usual, true));
  }

  private static Optional<Path> variable(Map<String, String> variables, String name) {
    return path(variables.getOrDefault(name, ""));
  }

  private static Optional<Path> path(String text) {
    return Optional.of(text.strip()).filter(name -> name.matches("\\P{Cc}+")).map(Path::of);
  }

  private static Optional<Path> ask(
      Path project, Map<String, String> variables, String tool, String... arguments) {
    return SearchPath.of(variables)
        .find(tool)
        .map(program ->
            EnvironmentInstaller.run(program, List.of(arguments), variables, project, ""))
        .filter(ended -> ended.exitCode() == 0)
        .flatMap(ended -> path(ended.output()));
  }

  /// One that was left half made does not count.
  boolean exists() {
    return PythonRequest.ofEnvironment(folder)
        .filter(python ->
            OperatingSystem.isWindows()
                || python.freeThreaded()
                || Files.isDirectory(
                    folder.resolve("lib/python" + python.minor() + "/site-packages")))
        .isPresent();
  }

  /// A new environment may go where nothing is, or where uv began to make one.
  void requireFree() {
    String[] entries = folder.toFile().list();
    boolean begun =
        Files.exists(folder.resolve("CACHEDIR.TAG")) && Files.notExists(folder.resolve("lib"));
    if (Files.exists(folder) && (entries == null || (entries.length > 0 && !begun))) {
      throw AsamanException.badFile(
          folder,
          "is no virtual environment of CPython, and asaman installs nowhere else",
          "move it away, or name another in VIRTUAL_ENV (for uv: UV_PROJECT_ENVIRONMENT)");
    }
  }

  Path python() {
    return folder.resolve(OperatingSystem.current().script("python")).toAbsolutePath().normalize();
  }
}
