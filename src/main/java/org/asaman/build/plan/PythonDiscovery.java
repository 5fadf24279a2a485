package org.asaman.build.plan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.process.ProgramRunner;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.python.RequestedPythonVersion;

/// Finds installed Python interpreters. On this machine, it searches `PATH` and the install folders
/// of pyenv, uv and GitHub Actions. In a `--root` image, it searches `/opt/python`, where manylinux
/// keeps them.
///
/// @param fileCache caches the hashes of the interpreters' files
record PythonDiscovery(
    Map<String, String> environment,
    FileDependentResultCache fileCache,
    Optional<RootfsProgramRunner> rootfs) {

  private static final Comparator<PythonInterpreter> BY_MINOR_VERSION =
      Comparator.comparing(python -> Version.parse(python.minorVersion()));

  /// Returns one working interpreter for each minor version.
  List<PythonInterpreter> findOnePerMinor() {
    return onePerMinor(findAll());
  }

  /// Returns the interpreter for a path, an executable name, or a version such as `3.12`.
  ///
  /// Windows has no `python3.12` executable, and often no Python on `PATH`. There, all
  /// installations are searched for the version.
  PythonInterpreter resolve(String python) {
    try {
      return probe(python);
    } catch (AsamanException e) {
      return Optional.of(python.replaceFirst("^python", ""))
          .filter(version -> OperatingSystem.isWindows() && version.matches("3(\\.\\d+t?)?"))
          .flatMap(version -> RequestedPythonVersion.parse(Path.of(""), version))
          .flatMap(request -> findAll().stream().filter(request::accepts).max(BY_MINOR_VERSION))
          .orElseThrow(() -> e);
    }
  }

  private PythonInterpreter probe(String python) {
    ProgramRunner runner = rootfs.isPresent() ? rootfs.get() : ProgramRunner.HOST;
    return PythonInterpreter.probe(python, environment, runner, fileCache);
  }

  /// Like [#resolve], but returns the newest stable Python among `fallbacks` if `python` does not
  /// run. For example, manylinux images have no python3 on `PATH`.
  PythonInterpreter resolveOrNewest(String python, Supplier<List<PythonInterpreter>> fallbacks) {
    try {
      return resolve(python);
    } catch (AsamanException e) {
      return fallbacks.get().stream()
          .filter(fallback -> fallback.isStable() && !fallback.isFreeThreaded())
          .max(BY_MINOR_VERSION)
          .orElseThrow(() -> e);
    }
  }

  static List<PythonInterpreter> onePerMinor(List<PythonInterpreter> pythons) {
    Set<String> seenVersions = new HashSet<>();
    return pythons.stream().filter(python -> seenVersions.add(python.name().minor())).toList();
  }

  List<PythonInterpreter> findAll() {
    return stream().toList();
  }

  /// Returns the working interpreters, and starts each only when the stream reaches it.
  Stream<PythonInterpreter> stream() {
    // Skip executables that do not work, such as a Python that is too old or a pyenv shim for an
    // uninstalled version.
    return rootfs
        .map(PythonDiscovery::rootfsExecutables)
        .orElseGet(this::hostExecutables)
        .flatMap(
            executable -> ExceptionTranslator.tryGet(() -> probe(executable.toString())).stream());
  }

  private static Stream<Path> rootfsExecutables(RootfsProgramRunner runner) {
    RootfsDirectory root = runner.rootfs();
    return listMatching(root.resolve("/opt/python"), "cp3*", "")
        .map(installation ->
            Path.of("/opt/python", String.valueOf(installation.getFileName()), "bin/python"))
        .filter(executable -> Files.isRegularFile(root.resolve(executable.toString())));
  }

  /// Returns the Python executables on `PATH` and in the install locations of python.org, uv,
  /// pyenv-win and GitHub Actions.
  private Stream<Path> windowsExecutables() {
    return Stream.of(
            ExecutableSearchPath.of(environment).folders().stream()
                .map(folder -> folder.resolve("python.exe"))
                .filter(ExecutableSearchPath::isExecutableFile),
            findWindowsInstalls(folderFromEnv("LOCALAPPDATA"), "Programs/Python", "Python3*"),
            findWindowsInstalls(folderFromEnv("LOCALAPPDATA"), "Python", "pythoncore-3*"),
            findWindowsInstalls(folderFromEnv("PROGRAMFILES"), "", "Python3*"),
            findWindowsInstalls(folderFromEnv("UV_PYTHON_INSTALL_DIR"), "", "cpython-3.*"),
            findWindowsInstalls(folderFromEnv("APPDATA"), "uv/python", "cpython-3.*"),
            findWindowsInstalls(folderFromEnv("USERPROFILE"), ".pyenv/pyenv-win/versions", "3.*"),
            findInToolCache("python.exe"))
        .flatMap(paths -> paths);
  }

  private static Stream<Path> findWindowsInstalls(
      Optional<Path> folder, String relativePath, String glob) {
    return folder.stream()
        .flatMap(base -> listMatching(base.resolve(relativePath), glob, "python.exe"));
  }

  private Stream<Path> findInToolCache(String executable) {
    return Stream.of("RUNNER_TOOL_CACHE", "AGENT_TOOLSDIRECTORY")
        .flatMap(variable -> folderFromEnv(variable).stream())
        .flatMap(cache -> listMatching(cache.resolve("Python"), "3.*", ""))
        .flatMap(versionFolder -> listMatching(versionFolder, "{x64,arm64}", executable));
  }

  private Stream<Path> hostExecutables() {
    return (OperatingSystem.isWindows() ? windowsExecutables() : unixExecutables())
        .filter(executable -> Files.notExists(executable.resolveSibling("../pyvenv.cfg")));
  }

  private Stream<Path> unixExecutables() {
    // Ignore a relative HOME. It would resolve inside the current project, whose executables are
    // untrusted.
    Path home = folderFromEnv("HOME").filter(Path::isAbsolute).orElse(Path.of("/"));
    Path data = folderFromEnv("XDG_DATA_HOME").orElse(home.resolve(".local/share"));
    Path pyenv = folderFromEnv("PYENV_ROOT").orElse(home.resolve(".pyenv"));
    return Stream.of(
            ExecutableSearchPath.of(environment).folders().stream()
                .filter(folder -> !folder.endsWith("shims"))
                .flatMap(
                    folder -> listMatching(folder, "python3.{[0-9],[0-9][0-9],[0-9][0-9]t}", "")),
            // Skip Python 3.7 and older. They are unsupported, and each run would probe them again.
            listMatching(pyenv.resolve("versions"), "3.{[!0-7],[0-7][0-9]}*", "bin/python3"),
            listMatching(
                folderFromEnv("UV_PYTHON_INSTALL_DIR").orElse(data.resolve("uv/python")),
                "cpython-3.*",
                "bin/python3"),
            findInToolCache("bin/python3"))
        .flatMap(paths -> paths);
  }

  private Optional<Path> folderFromEnv(String variable) {
    return Optional.ofNullable(environment.get(variable))
        .filter(value -> !value.isEmpty())
        .map(Path::of);
  }

  /// Returns the paths that match `folder/glob/relativePath` and are executable or symlinks.
  private static Stream<Path> listMatching(Path folder, String glob, String relativePath) {
    try {
      List<Path> paths = new ArrayList<>(DirectoryLister.glob(folder, glob));
      paths.replaceAll(path -> path.resolve(relativePath));
      // Keep symlinks even if they look broken. An absolute symlink in an image resolves only
      // inside that image.
      paths.removeIf(path -> !Files.isSymbolicLink(path) && !Files.isExecutable(path));
      paths.sort(Comparator.naturalOrder());
      return paths.stream();
    } catch (IOException _) {
      return Stream.empty();
    }
  }
}
