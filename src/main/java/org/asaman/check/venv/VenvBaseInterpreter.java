package org.asaman.check.venv;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.DiskFileTree;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.host.python.PythonInterpreter;

/// The Python installation that a virtual environment was created from, according to `pyvenv.cfg`.
/// The installation is trusted only if asaman found it independently, or the user named it.
public final class VenvBaseInterpreter {
  /// Matches the names of Python executables, including the alias starting with the Greek letter pi
  /// that Python 3.14 creates.
  private static final Pattern EXECUTABLE_NAME_PATTERN =
      Pattern.compile("(pythonw?|\\x{1D70B}thon)(3(\\.\\d+)?t?)?(\\.exe)?");

  private final VirtualEnvironment environment;
  private final Optional<PyvenvConfig> config;
  private final Optional<PythonInterpreter> interpreter;

  public VenvBaseInterpreter(
      VirtualEnvironment environment, List<PythonInterpreter> trustedInterpreters) {
    this.environment = environment;
    this.config = PyvenvConfig.read(environment);
    this.interpreter =
        config.flatMap(venvConfig ->
            trustedInterpreters.stream()
                .filter(python -> python.name().minor().equals(environment.pythonVersion()))
                .filter(python ->
                    isHomeOfInterpreter(venvConfig.home(), python)
                        && isHomeOfInterpreter(venvConfig.home().normalize(), python))
                .findFirst());
  }

  public Optional<PythonInterpreter> interpreter() {
    return interpreter;
  }

  /// Returns an error message with a suggested fix if `pyvenv.cfg` could make Python load code that
  /// asaman cannot check.
  public Optional<Message> findConfigProblem() {
    if (config.isEmpty()) {
      return Optional.of(
          Message.of(
              "has an invalid line, a duplicate key or no absolute `home`",
              Hint.of("recreate the environment")));
    }
    if (interpreter.isEmpty()) {
      return Optional.of(
          Message.of(
              "sets `home` to an unknown Python in "
                  + FindingCollector.sanitizeDetail(config.get().home().toString()),
              Hint.of("if you installed that Python, pass its executable with `--python`"),
              Hint.of("or else recreate the environment")));
    }
    return config
        .filter(PyvenvConfig::includesSystemSitePackages)
        .map(_ ->
            Message.of(
                "lets Python import packages from outside the environment",
                Hint.of("set `include-system-site-packages = false`")));
  }

  private boolean isHomeOfInterpreter(Path home, PythonInterpreter python) {
    List<Path> homeAndAncestors =
        Stream.iterate(
                home,
                directory -> directory != null && directory.getNameCount() > 0,
                Path::getParent)
            .toList();
    String version = python.name().minor();
    return !PathCanonicalizer.passesThroughProc(home)
        && homeAndAncestors.stream()
            .map(PathCanonicalizer::of)
            .noneMatch(directory -> directory.startsWith(environment.realRoot()))
        && Stream.of("python" + version, "python3", "python", "python.exe")
            .map(name -> PathCanonicalizer.of(home.resolve(name)))
            .anyMatch(PathCanonicalizer.of(python.binary())::equals)
        && (home.equals(python.binary().getParent())
            || resolvesToOwnStdlib(home, homeAndAncestors, python));
  }

  /// Returns true if `python` would load its own standard library when `pyvenv.cfg` has the given
  /// `home`. A forged `home` could point to a fake standard library.
  ///
  /// @param homeAndAncestors the directories that Python searches: `home`, then each parent
  ///   directory
  private static boolean resolvesToOwnStdlib(
      Path home, List<Path> homeAndAncestors, PythonInterpreter python) {
    // Python loads the standard library from the nearest ancestor of `home` that contains a file
    // such as `lib/python3.12/os.py`.
    String stdlibDirectoryName = "python" + python.name().minor();
    return Stream.of("pybuilddir.txt", "Modules/Setup.local")
            .map(home::resolve)
            .noneMatch(Files::exists)
        && Stream.of(
                stdlibDirectoryName + "/os.py",
                stdlibDirectoryName + "/os.pyc",
                stdlibDirectoryName + "/lib-dynload",
                stdlibDirectoryName.replace(".", "") + ".zip",
                "os.py")
            .flatMap(landmark ->
                homeAndAncestors.stream()
                    .filter(prefix ->
                        Stream.of("lib", "lib64")
                            .anyMatch(lib -> Files.exists(prefix.resolve(lib, landmark))))
                    .limit(1))
            .map(PathCanonicalizer::of)
            .allMatch(PathCanonicalizer.of(python.basePrefix())::equals);
  }

  /// Returns true if the path names one of the environment's Python executables, such as
  /// `bin/python3`.
  static boolean isPythonExecutable(String path) {
    return ArchiveMemberPaths.parentDirectory(path).equals(VirtualEnvironment.scriptsDirectory())
        && EXECUTABLE_NAME_PATTERN.matcher(ArchiveMemberPaths.fileName(path)).matches();
  }

  /// Returns true if the file is a symlink to, or a copy of, the base interpreter's executable or
  /// shared library.
  boolean isFromBaseInterpreter(String path) {
    return interpreter
        .filter(python ->
            !isPythonExecutable(path)
                || !environment.files().isSymlink(path)
                || linksToBaseOrSiblingPython(path, python))
        .flatMap(python -> findBaseInstallationFile(path, python))
        .filter(original -> isLinkOrCopyOf(path, original))
        .isPresent();
  }

  /// Returns true if a symlink such as `bin/python` points into the base Python installation, or to
  /// a sibling such as `bin/python3`.
  private boolean linksToBaseOrSiblingPython(String path, PythonInterpreter python) {
    // Python searches for its standard library near the link's target. A link through another
    // directory could make it load a fake standard library from there.
    Path link = environment.files().toDiskPath(path);
    Path target = ExceptionTranslator.read(link, () -> Files.readSymbolicLink(link));
    Path directory = target.getParent();
    return directory == null
        ? isPythonExecutable(VirtualEnvironment.scriptsDirectory() + target)
        : target.isAbsolute()
            && isHomeOfInterpreter(directory, python)
            && isHomeOfInterpreter(directory.normalize(), python);
  }

  private static Optional<Path> findBaseInstallationFile(String path, PythonInterpreter python) {
    if (isPythonExecutable(path)) {
      return Optional.of(python.binary());
    }
    return Optional.of(path)
        .filter(_ -> path.matches("lib(64)?/libpython[\\w.]+|Scripts/[\\w.-]+\\.(dll|pyd|zip)"))
        .map(_ -> python.basePrefix().resolve(path.replace("Scripts/", "")));
  }

  private boolean isLinkOrCopyOf(String path, Path original) {
    DiskFileTree files = environment.files();
    return ExceptionTranslator.read(
        files.toDiskPath(path),
        () ->
            files.isSymlink(path)
                ? PathCanonicalizer.of(files.toDiskPath(path))
                    .equals(PathCanonicalizer.of(original))
                : files.isRegularFile(path)
                    && Files.isRegularFile(original)
                    && Files.mismatch(files.toDiskPath(path), original) < 0);
  }
}
