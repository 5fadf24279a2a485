package org.asaman.engine.plan;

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
import java.util.stream.Stream;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.engine.host.process.ExecutionContext;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.toolchain.python.PythonRequest;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.snapshot.FileSnapshot;

/// The interpreters of a system beside the one that was named: of this machine those on PATH, and
/// those of pyenv, uv and GitHub; of a root those that images for building wheels have.
///
/// @param files gives the digests of the interpreters' own files
record PythonDiscovery(Map<String, String> environment, HostFileCache files, Optional<RootfsExecutionContext> root) {

  /// One for each minor version; what cannot be used as an interpreter is left out.
  List<Interpreter> find() {
    return onePerMinor(all());
  }

  /// The interpreter that a path, a name or a version means. On Windows no program is named after
  /// its version, and often none is on PATH.
  Interpreter named(String python) {
    try {
      return probe(python);
    } catch (AsamanException e) {
      return Optional.of(python.replaceFirst("^python", ""))
          .filter(version -> OperatingSystem.isWindows() && version.matches("3(\\.\\d+t?)?"))
          .flatMap(version -> PythonRequest.parse(Path.of(""), version))
          .flatMap(request ->
              all().stream()
                  .filter(request::accepts)
                  .max(Comparator.comparing(found -> Version.parse(found.minorVersion()))))
          .orElseThrow(() -> e);
    }
  }

  private Interpreter probe(String python) {
    return Interpreter.probe(
        python, environment, root.<ExecutionContext>map(system -> system).orElse(ExecutionContext.HOST), files);
  }

  static Optional<Interpreter> newestStable(List<Interpreter> pythons) {
    return pythons.stream()
        .filter(python -> python.isStable() && !python.isFreeThreaded())
        .max(Comparator.comparing(found -> Version.parse(found.minorVersion())));
  }

  static List<Interpreter> onePerMinor(List<Interpreter> all) {
    Set<String> seen = new HashSet<>();
    return all.stream().filter(one -> seen.add(one.name().minor())).toList();
  }

  List<Interpreter> all() {
    // A program is left out if it is too old, or a shim without a version behind it.
    return root.map(PythonDiscovery::programs)
        .orElseGet(this::programs)
        .flatMap(program -> ExceptionTranslator.get(() -> probe(program.toString())).stream())
        .toList();
  }

  private static Stream<Path> programs(RootfsExecutionContext system) {
    RootfsDirectory root = system.root();
    return in(root.at("/opt/python"), "cp3*", "")
        .map(found -> Path.of("/opt/python", String.valueOf(found.getFileName()), "bin/python"))
        .filter(program -> Files.isRegularFile(root.at(program.toString())));
  }

  /// Where the installers of python.org, uv, pyenv-win and GitHub put them.
  private Stream<Path> programsOnWindows() {
    return Stream.of(
            ExecutableSearchPath.of(environment).folders().stream()
                .map(folder -> folder.resolve("python.exe"))
                .filter(ExecutableSearchPath::isExecutableFile),
            installed(folder("LOCALAPPDATA"), "Programs/Python", "Python3*"),
            installed(folder("LOCALAPPDATA"), "Python", "pythoncore-3*"),
            installed(folder("PROGRAMFILES"), "", "Python3*"),
            installed(folder("UV_PYTHON_INSTALL_DIR"), "", "cpython-3.*"),
            installed(folder("APPDATA"), "uv/python", "cpython-3.*"),
            installed(folder("USERPROFILE"), ".pyenv/pyenv-win/versions", "3.*"),
            toolCache("python.exe"))
        .flatMap(found -> found);
  }

  private static Stream<Path> installed(Optional<Path> folder, String below, String pattern) {
    return folder.stream().flatMap(found -> in(found.resolve(below), pattern, "python.exe"));
  }

  private Stream<Path> toolCache(String program) {
    return Stream.of("RUNNER_TOOL_CACHE", "AGENT_TOOLSDIRECTORY")
        .flatMap(variable -> folder(variable).stream())
        .flatMap(cache -> in(cache.resolve("Python"), "3.*", ""))
        .flatMap(version -> in(version, "{x64,arm64}", program));
  }

  private Stream<Path> programs() {
    return (OperatingSystem.isWindows() ? programsOnWindows() : programsOnUnix())
        .filter(program -> Files.notExists(program.resolveSibling("../pyvenv.cfg")));
  }

  private Stream<Path> programsOnUnix() {
    Path home = Path.of(environment.getOrDefault("HOME", ""));
    Path data = folder("XDG_DATA_HOME").orElse(home.resolve(".local/share"));
    Path pyenv = Path.of(environment.getOrDefault("PYENV_ROOT", home + "/.pyenv"));
    return Stream.of(
            ExecutableSearchPath.of(environment).folders().stream()
                .filter(folder -> !folder.endsWith("shims"))
                .flatMap(folder -> in(folder, "python3.{[0-9],[0-9][0-9],[0-9][0-9]t}", "")),
            in(pyenv.resolve("versions"), "3.*", "bin/python3"),
            in(
                folder("UV_PYTHON_INSTALL_DIR").orElse(data.resolve("uv/python")),
                "cpython-3.*",
                "bin/python3"),
            toolCache("bin/python3"))
        .flatMap(found -> found);
  }

  private Optional<Path> folder(String variable) {
    return Optional.ofNullable(environment.get(variable))
        .filter(value -> !value.isEmpty())
        .map(Path::of);
  }

  private static Stream<Path> in(Path folder, String pattern, String below) {
    try (var found =
        Files.newDirectoryStream(FileSnapshot.trackListing(folder, pattern), pattern)) {
      List<Path> paths = new ArrayList<>();
      found.forEach(path -> paths.add(path.resolve(below)));
      // An absolute link of a root leads nowhere on this machine.
      paths.removeIf(path -> !Files.isSymbolicLink(path) && !Files.isExecutable(path));
      paths.sort(Comparator.naturalOrder());
      return paths.stream();
    } catch (IOException _) {
      return Stream.empty();
    }
  }
}
