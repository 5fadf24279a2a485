package org.asaman.engine.plan;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.engine.toolchain.python.RequestedPythonVersion;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;

/// Finds the Python that a project uses, without running any executable from the project or from a
/// virtual environment.
///
/// @param inputs lock and requirements files; the first takes precedence
public record ProjectPythonFinder(List<Path> inputs, Map<String, String> environment) {
  /// Returns the environment variables to use when searching for Pythons. Virtual environments and
  /// project folders are removed from `PATH`, because their executables are untrusted.
  Map<String, String> trustedEnvironment() {
    return TrackedEnvironmentVariables.of(environment)
        .with(
            "PATH",
            ExecutableSearchPath.of(environment).folders().stream()
                .filter(this::isTrusted)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator)));
  }

  /// Returns the default Python: the base interpreter of the active virtual environment, or else
  /// `python3`. An executable inside the project or a virtual environment is untrusted, and is
  /// never returned.
  String defaultExecutable() {
    return findActiveVenvPython()
        .map(RealPath::of)
        .filter(executable ->
            isTrusted(executable.resolveSibling(""))
                && String.valueOf(executable.getFileName()).matches("(python|pypy)[0-9.]*t?"))
        .map(Path::toString)
        .orElse(BuildRequest.DEFAULT_PYTHON);
  }

  /// Returns the candidate that matches the project's Python version, or empty if the project
  /// requests no version.
  ///
  /// @param onHost false if the candidates are inside a `--root` image. The active virtual
  ///   environment is then ignored
  Optional<PythonInterpreter> choose(
      List<PythonInterpreter> candidates, boolean onHost, ProgressListener listener) {
    List<RequestedPythonVersion> requests =
        inputs.stream()
            .flatMap(input -> readRequests(input, listener).stream())
            .distinct()
            .toList();
    Optional<PythonInterpreter> selectedPython =
        requests.stream()
            .findFirst()
            .or(() ->
                findActiveVenvPython()
                    .filter(_ -> onHost)
                    .flatMap(executable ->
                        RequestedPythonVersion.fromVirtualEnvironment(
                            executable.resolveSibling("").resolveSibling(""))))
            .map(request -> findBestMatch(request, candidates));
    selectedPython.ifPresent(python ->
        requests.stream()
            .filter(request -> !request.accepts(python))
            .forEach(request ->
                listener.warn(
                    "%s asks for %s, and this run is for Python %s; choose with --python"
                        .formatted(request.file(), request.displayName(), python.name().minor()))));
    return selectedPython;
  }

  private static PythonInterpreter findBestMatch(
      RequestedPythonVersion request, List<PythonInterpreter> candidates) {
    return candidates.stream()
        .filter(request::accepts)
        .min(Comparator.comparing(python -> !python.version().equals(request.version())))
        .orElseThrow(() ->
            AsamanException.badFile(
                request.file(),
                "asks for " + request.displayName() + ", which was not found",
                "install it, or name an interpreter with --python"));
  }

  /// Returns the Python versions that the project asks for, highest priority first. They come from
  /// `.venv`, then the lock or requirements file, and then `.python-version`.
  ///
  /// For `uv.lock` the order is reversed, because uv recreates `.venv` to match `.python-version`.
  public List<RequestedPythonVersion> readRequests(Path input, ProgressListener listener) {
    List<Path> folders = projectFolders(input);
    List<RequestedPythonVersion> requests = new ArrayList<>();
    String venvName =
        Optional.ofNullable(environment.get("UV_PROJECT_ENVIRONMENT"))
            .filter(value -> !value.isEmpty())
            .orElse(".venv");
    folders.stream()
        .limit(DependencyFileReader.isLock(input) ? 1 : folders.size())
        .flatMap(folder ->
            RequestedPythonVersion.fromVirtualEnvironment(folder.resolve(venvName)).stream())
        .findFirst()
        .ifPresent(requests::add);
    DependencyFileReader.preferredPython(input)
        .flatMap(version -> RequestedPythonVersion.parse(input, version))
        .ifPresent(requests::add);
    folders.stream()
        .map(folder -> folder.resolve(".python-version"))
        .map(FileAccessTracker::track)
        .filter(Files::isRegularFile)
        .findFirst()
        .ifPresent(file ->
            RequestedPythonVersion.fromVersionFile(file)
                .ifPresentOrElse(
                    requests::add,
                    () ->
                        listener.warn(
                            file + " names no version and is ignored; choose with --python")));
    return PackageManager.UV.isProjectLock(input) ? requests.reversed() : requests;
  }

  /// Returns the folders that contain `file`, innermost first. Stops at the Git repository root, or
  /// at the current folder if there is no repository.
  public static List<Path> projectFolders(Path file) {
    List<Path> folders = new ArrayList<>();
    for (Path folder = file.toAbsolutePath().normalize().getParent();
        folder != null;
        folder = folder.getParent()) {
      folders.add(folder);
      if (FileAccessTracker.exists(folder.resolve(".git"))) {
        return folders;
      }
    }
    return folders.stream()
        .limit(Math.max(1, folders.indexOf(Path.of("").toAbsolutePath()) + 1))
        .toList();
  }

  private Optional<Path> findActiveVenvPython() {
    return ExecutableSearchPath.of(environment)
        .find(BuildRequest.DEFAULT_PYTHON)
        .filter(executable -> isInVenv(executable.resolveSibling("")));
  }

  private boolean isTrusted(Path folder) {
    return folder.isAbsolute()
        && !isInVenv(folder)
        && !isInVenv(RealPath.of(folder))
        && findCheckouts().noneMatch(RealPath.of(folder)::startsWith);
  }

  /// Returns the checkouts that the user is working in, whose executables must not be trusted. A
  /// checkout is a folder with `.git` or `pyproject.toml`.
  ///
  /// Excludes the home folder and its parents, because users install their own Pythons there.
  private Stream<Path> findCheckouts() {
    Path home = RealPath.of(OperatingSystem.current().home(environment).orElse(Path.of("/")));
    return Stream.concat(inputs.stream(), Stream.of(Path.of("pyproject.toml")))
        .flatMap(file -> projectFolders(file).stream())
        .filter(folder ->
            Stream.of(".git", "pyproject.toml")
                .map(folder::resolve)
                .anyMatch(FileAccessTracker::exists))
        .map(RealPath::of)
        .filter(folder -> !home.startsWith(folder));
  }

  /// Returns true if `folder` is inside a virtual environment, at any depth. A virtual environment
  /// can contain a whole Python installation, so all ancestors are searched for `pyvenv.cfg`.
  ///
  /// The root directory counts only if it is the direct parent. Otherwise a stray `/pyvenv.cfg`
  /// would make `/usr/bin` look like part of a virtual environment.
  private static boolean isInVenv(Path folder) {
    return FileAccessTracker.exists(folder.resolveSibling("pyvenv.cfg"))
        || Stream.iterate(
                folder,
                ancestor -> ancestor != null && ancestor.getNameCount() > 0,
                Path::getParent)
            .anyMatch(ancestor -> FileAccessTracker.exists(ancestor.resolve("pyvenv.cfg")));
  }
}
