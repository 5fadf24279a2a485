package org.asaman.sync.install;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.process.OperatingSystem;
import org.asaman.engine.python.PythonRequest;
import org.asaman.engine.system.BuildHost;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.sync.read.SyncRequest;

/// The virtual environment that the project's tool would use. It may not exist yet.
///
/// @param place empty until the tool has made it
/// @param tool present if it was asked
public record ProjectEnvironment(
    SyncRequest request, Optional<Path> place, Optional<ProjectTool> tool) {
  public static ProjectEnvironment find(SyncRequest request, BuildHost host) {
    Optional<ProjectTool> tool = request.install().flatMap(_ -> ProjectTool.of(request, host));
    Path project = request.root();
    Path usual = project.resolve(".venv");
    // PDM would replace a .venv with another Python, and asaman reports that instead.
    Optional<Path> place =
        tool.isEmpty()
            ? Optional.of(withoutTool(request, host.environment()))
            : tool.get()
                .environment()
                .or(() ->
                    Optional.of(usual)
                        .filter(folder ->
                            request.installer() == Installer.PDM && Files.exists(folder)));
    return new ProjectEnvironment(
        request,
        place.map(folder -> RealPath.of(folder).equals(RealPath.of(usual)) ? usual : folder),
        tool);
  }

  private static Path withoutTool(SyncRequest request, Map<String, String> variables) {
    Path project = request.root();
    Path usual = project.resolve(".venv");
    if (request.installer() == Installer.UV) {
      return PortablePath.parse(variables.getOrDefault("UV_PROJECT_ENVIRONMENT", ""))
          .map(project::resolve)
          .orElse(usual);
    }
    Optional<Path> other =
        switch (request.installer()) {
          case PDM ->
              ProjectTool.aroundPython(ProjectFiles.start(project.resolve(".pdm-python"), 4096));
          case PIP -> Optional.of(project.resolve("venv"));
          case UV, POETRY, PIPENV -> Optional.empty();
        };
    return PortablePath.parse(variables.getOrDefault("VIRTUAL_ENV", ""))
        .or(() ->
            other.filter(
                folder -> Files.notExists(usual) && VirtualEnvironment.isEnvironment(folder)))
        .orElse(usual);
  }

  /// Its folder or, until the tool has chosen one, the usual folder.
  public Path folder() {
    return place.orElse(request.root().resolve(".venv"));
  }

  /// False if it may serve others too: outside the project, also behind a link, or for a script.
  boolean isOwn() {
    return RealPath.of(folder()).startsWith(RealPath.of(request.root()))
        && (request.installer() != Installer.UV || request.input().endsWith("uv.lock"));
  }

  /// Whether other projects may use it. One that Poetry or Pipenv made for this project serves no
  /// other.
  boolean isShared() {
    boolean dedicated =
        tool.filter(one ->
                (one.kind() == Installer.POETRY || one.kind() == Installer.PIPENV)
                    && !one.host().environment().containsKey("VIRTUAL_ENV"))
                .isPresent()
            && !folder().endsWith(".venv");
    return !isOwn() && !dedicated;
  }

  /// One that was left half made does not count.
  boolean exists() {
    return place
        .flatMap(PythonRequest::ofEnvironment)
        .filter(python ->
            OperatingSystem.isWindows()
                || python.freeThreaded()
                || Files.isDirectory(
                    folder().resolve("lib/python" + python.minor() + "/site-packages")))
        .isPresent();
  }

  /// A new environment may go where no file is, or where a tool began to make one.
  void requireFree() {
    if (place.filter(Files::exists).filter(folder -> !isBegun(folder)).isPresent()) {
      throw AsamanException.badFile(
          folder(),
          "is no virtual environment of CPython, and asaman installs nowhere else",
          tool.isPresent()
              ? "move it away, or let " + request.installer().program() + " use another"
              : "move it away, or name another in VIRTUAL_ENV (for uv: UV_PROJECT_ENVIRONMENT)");
    }
  }

  /// uv starts with a tag. Other tools start with empty folders and links to Python.
  private boolean isBegun(Path folder) {
    try (Stream<Path> files = Files.walk(RealPath.of(folder))) {
      return Files.isDirectory(folder)
          && ((Files.exists(folder.resolve("CACHEDIR.TAG"))
                  && Files.notExists(folder.resolve("lib")))
              || files
                  .skip(1)
                  .filter(file ->
                      tool.isEmpty() || Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                  .allMatch(file -> file.endsWith("CACHEDIR.TAG") || file.endsWith(".gitignore")));
    } catch (IOException | UncheckedIOException _) {
      return false;
    }
  }

  Path python() {
    return folder()
        .resolve(OperatingSystem.current().script("python"))
        .toAbsolutePath()
        .normalize();
  }
}
