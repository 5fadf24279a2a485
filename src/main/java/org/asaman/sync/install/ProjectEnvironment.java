package org.asaman.sync.install;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.VenvRedirect;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.RequestedPythonVersion;
import org.asaman.sync.read.ProjectGit;
import org.asaman.sync.read.SyncRequest;

/// The virtual environment that the project's package manager would use. It may not exist yet.
///
/// @param place the environment's folder; empty until the package manager has created it
/// @param tool the package manager, if asaman ran it to find the environment
public record ProjectEnvironment(
    SyncRequest request, Optional<Path> place, Optional<PackageManagerRunner> tool) {
  public static ProjectEnvironment find(SyncRequest request, SharedBuildResources host) {
    Optional<PackageManagerRunner> tool =
        request.install().flatMap(_ -> PackageManagerRunner.of(request, host));
    Path project = request.root();
    Path dotVenv = project.resolve(".venv");
    EnvironmentAdapter adapter = EnvironmentAdapter.of(request.installer());
    Optional<Path> place =
        tool.isEmpty()
            ? Optional.of(adapter.guessLocation(project, host.environment()))
            : tool.get()
                .environment()
                .or(() ->
                    Optional.of(VenvRedirect.follow(dotVenv))
                        .filter(folder ->
                            adapter.fallsBackToDotVenv() && FileAccessTracker.exists(folder)));
    return new ProjectEnvironment(
        request,
        place.map(folder ->
            PathCanonicalizer.of(folder).equals(PathCanonicalizer.of(dotVenv)) ? dotVenv : folder),
        tool);
  }

  EnvironmentAdapter adapter() {
    return EnvironmentAdapter.of(request.installer());
  }

  /// Returns the environment's folder, or `.venv` if the package manager has not chosen one yet.
  public Path folder() {
    return place.orElse(request.root().resolve(".venv"));
  }

  /// Whether the environment's real path is inside the project. Always false for a uv script.
  boolean isProjectLocal() {
    return PathCanonicalizer.of(folder()).startsWith(PathCanonicalizer.of(request.root()))
        && (request.installer() != PackageManager.UV
            || PackageManager.UV.isProjectLock(request.input()));
  }

  /// Whether other projects may use the environment. An environment that Poetry or Pipenv created
  /// for this project is not shared, even if it is outside the project.
  boolean isShared() {
    boolean dedicated =
        tool.filter(manager ->
                manager.adapter().createsDedicatedEnvironments()
                    && !manager.host().environment().containsKey("VIRTUAL_ENV"))
                .isPresent()
            && !folder().endsWith(".venv");
    return !isProjectLocal() && !dedicated;
  }

  /// Throws if a committed `.venv` file or link may have chosen the environment, unless that is a
  /// folder next to it. Otherwise, a stranger's branch could install into any environment.
  void requireNotChosenByCommit(Map<String, String> variables) {
    Path root = PathCanonicalizer.of(request.root());
    Path dotVenv = root.resolve(".venv");
    Path folder = PathCanonicalizer.of(folder());
    boolean isNextToDotVenv = place.isPresent() && root.equals(folder.getParent());
    boolean isChosenByUser =
        Stream.of("VIRTUAL_ENV", "UV_PROJECT_ENVIRONMENT")
            .flatMap(name -> PortablePath.parse(variables.getOrDefault(name, "")).stream())
            .anyMatch(path -> PathCanonicalizer.of(root.resolve(path)).equals(folder));
    if (!isNextToDotVenv
        && !isChosenByUser
        && (Files.isSymbolicLink(dotVenv) || Files.isRegularFile(dotVenv))
        && new ProjectGit(root, variables).tracks(".venv")) {
      throw AsamanException.badFile(
          request.root().resolve(".venv"),
          Message.of("refusing to install where a committed `.venv` points")
              .withCause("it names no environment next to it, so it could lead to another project")
              .withHints(
                  Hint.of("check where it points, and delete it if that is not your environment"),
                  Hint.of("to keep using it, stop tracking it with `git rm --cached .venv`")));
    }
  }

  /// Whether the environment exists. A partly created environment does not count.
  boolean exists() {
    return findSitePackages()
        .filter(site -> OperatingSystem.isWindows() || FileAccessTracker.isDirectory(site))
        .isPresent();
  }

  /// Returns the absolute path of the environment, and throws if there is none.
  public Path requireExisting() {
    throwUsageIf(
        !exists(),
        "there is no virtual environment at " + folder(),
        Hint.of("use `asaman run` without `--no-sync` and UV_NO_SYNC, to create it"));
    return folder().toAbsolutePath().normalize();
  }

  /// Throws unless the environment's path is unused, or holds a partly created environment.
  void requireCreatable() {
    if (place
        .filter(FileAccessTracker::exists)
        .filter(folder -> !isPartlyCreated(folder))
        .isPresent()) {
      throw AsamanException.badFile(
          folder(),
          "cannot install here, because this is not a CPython virtual environment",
          Hint.of("move it away, so that a new environment can be created"),
          tool.isPresent()
              ? Hint.of(
                  "or configure "
                      + request.installer().executableName()
                      + " to use another environment")
              : Hint.of("or set VIRTUAL_ENV (for uv: UV_PROJECT_ENVIRONMENT) to another one"));
    }
  }

  /// uv creates `CACHEDIR.TAG` first. Other tools first create empty folders and links to Python.
  private boolean isPartlyCreated(Path folder) {
    try (Stream<Path> files = Files.walk(PathCanonicalizer.of(folder))) {
      return FileAccessTracker.isDirectory(folder)
          && ((FileAccessTracker.exists(folder.resolve("CACHEDIR.TAG"))
                  && !FileAccessTracker.exists(folder.resolve("lib")))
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
        .resolve(OperatingSystem.current().scriptPath("python"))
        .toAbsolutePath()
        .normalize();
  }

  /// Returns the real path of `site-packages`, without listing the environment.
  Optional<Path> findSitePackages() {
    return place
        .flatMap(RequestedPythonVersion::fromVirtualEnvironment)
        .map(python ->
            PathCanonicalizer.of(
                folder()
                    .resolve(
                        OperatingSystem.isWindows()
                            ? "Lib/site-packages"
                            : "lib/python" + python.minor() + "/site-packages")));
  }
}
