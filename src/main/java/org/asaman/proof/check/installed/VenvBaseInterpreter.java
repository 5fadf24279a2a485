package org.asaman.proof.check.installed;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.DiskFileTree;

/// The installation of Python that an environment runs on. It must be one that asaman found by
/// itself, or that the user named.
public final class VenvBaseInterpreter {
  /// Python 3.14 also makes a link whose name starts with a pi.
  private static final Pattern PROGRAM =
      Pattern.compile("(pythonw?|\\x{1D70B}thon)(3(\\.\\d+)?t?)?(\\.exe)?");

  private final VirtualEnvironment environment;
  private final Optional<PyvenvConfig> config;
  private final Optional<PythonInterpreter> interpreter;

  public VenvBaseInterpreter(VirtualEnvironment environment, List<PythonInterpreter> trusted) {
    this.environment = environment;
    this.config = PyvenvConfig.of(environment);
    this.interpreter =
        config.flatMap(read ->
            trusted.stream()
                .filter(python -> python.name().minor().equals(environment.python()))
                .filter(python ->
                    isHome(read.home(), python) && isHome(read.home().normalize(), python))
                .findFirst());
  }

  public Optional<PythonInterpreter> interpreter() {
    return interpreter;
  }

  /// Why `pyvenv.cfg` leads to code that cannot be checked, and what to do.
  public Optional<String> obstacle() {
    if (config.isEmpty()) {
      return Optional.of(
          "has no absolute home, a key twice or a malformed line; create the environment again");
    }
    if (interpreter.isEmpty()) {
      return Optional.of(
          "has the home %s, which belongs to no Python that asaman found; if you installed it, name the program in that folder with --python, or create the environment again"
              .formatted(FindingCollector.shown(config.get().home().toString())));
    }
    return config
        .filter(PyvenvConfig::systemSitePackages)
        .map(_ ->
            "lets Python import packages from outside the environment; set include-system-site-packages = false");
  }

  private boolean isHome(Path home, PythonInterpreter python) {
    List<Path> upwards =
        Stream.iterate(home, folder -> folder != null && folder.getNameCount() > 0, Path::getParent)
            .toList();
    String version = python.name().minor();
    return !PathCanonicalizer.passesThroughProc(home)
        && upwards.stream()
            .map(PathCanonicalizer::of)
            .noneMatch(folder -> folder.startsWith(environment.realRoot()))
        && Stream.of("python" + version, "python3", "python", "python.exe")
            .map(name -> PathCanonicalizer.of(home.resolve(name)))
            .anyMatch(PathCanonicalizer.of(python.binary())::equals)
        && (home.equals(python.binary().getParent()) || findsOwnLibrary(home, upwards, python));
  }

  /// A folder with a link to the program may still lead to another standard library: Python takes
  /// the nearest folder above `home` that has one of these files.
  private static boolean findsOwnLibrary(Path home, List<Path> upwards, PythonInterpreter python) {
    String library = "python" + python.name().minor();
    return Stream.of("pybuilddir.txt", "Modules/Setup.local")
            .map(home::resolve)
            .noneMatch(Files::exists)
        && Stream.of(
                library + "/os.py",
                library + "/os.pyc",
                library + "/lib-dynload",
                library.replace(".", "") + ".zip",
                "os.py")
            .flatMap(landmark ->
                upwards.stream()
                    .filter(prefix ->
                        Stream.of("lib", "lib64")
                            .anyMatch(lib -> Files.exists(prefix.resolve(lib, landmark))))
                    .limit(1))
            .map(PathCanonicalizer::of)
            .allMatch(PathCanonicalizer.of(python.basePrefix())::equals);
  }

  /// Whether a path is one of the environment's names for Python, such as `bin/python3`.
  static boolean isProgram(String path) {
    return ArchiveMemberPaths.folder(path).equals(VirtualEnvironment.bin())
        && PROGRAM.matcher(ArchiveMemberPaths.name(path)).matches();
  }

  /// Whether a file is a link to this Python's program or shared library, or a copy of it.
  boolean provides(String path) {
    return interpreter
        .filter(python ->
            !isProgram(path) || !environment.files().isLink(path) || linksPlainly(path, python))
        .flatMap(python -> original(path, python))
        .filter(original -> isSame(path, original))
        .isPresent();
  }

  /// Python follows the text of its link, and looks for its library there. So the link may take no
  /// detour.
  private boolean linksPlainly(String path, PythonInterpreter python) {
    Path link = environment.files().file(path);
    Path target = ExceptionTranslator.read(link, () -> Files.readSymbolicLink(link));
    Path folder = target.getParent();
    return folder == null
        ? isProgram(VirtualEnvironment.bin() + target)
        : target.isAbsolute() && isHome(folder, python) && isHome(folder.normalize(), python);
  }

  private static Optional<Path> original(String path, PythonInterpreter python) {
    if (isProgram(path)) {
      return Optional.of(python.binary());
    }
    return Optional.of(path)
        .filter(_ -> path.matches("lib(64)?/libpython[\\w.]+|Scripts/[\\w.-]+\\.(dll|pyd|zip)"))
        .map(_ -> python.basePrefix().resolve(path.replace("Scripts/", "")));
  }

  private boolean isSame(String path, Path original) {
    DiskFileTree files = environment.files();
    return ExceptionTranslator.read(
        files.file(path),
        () ->
            files.isLink(path)
                ? PathCanonicalizer.of(files.file(path)).equals(PathCanonicalizer.of(original))
                : files.isRegular(path)
                    && Files.isRegularFile(original)
                    && Files.mismatch(files.file(path), original) < 0);
  }
}
