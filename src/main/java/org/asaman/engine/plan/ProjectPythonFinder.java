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
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.toolchain.python.PythonRequest;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.snapshot.TrackedEnvironment;

/// Finds the Python that a project installs for, and runs no program of the project or of a virtual
/// environment.
///
/// @param inputs lock and requirements files; the first one decides
public record ProjectPythonFinder(List<Path> inputs, Map<String, String> environment) {
  /// The environment to look for interpreters in. Its PATH has no virtual environment and no folder
  /// of the checkout.
  Map<String, String> trustedEnvironment() {
    return TrackedEnvironment.of(environment)
        .with(
            "PATH",
            ExecutableSearchPath.of(environment).folders().stream()
                .filter(this::isTrusted)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator)));
  }

  /// The default interpreter: for an activated environment, the installation that it links to.
  String defaultProgram() {
    return activated()
        .map(RealPath::of)
        .filter(program ->
            isTrusted(program.resolveSibling(""))
                && String.valueOf(program.getFileName()).matches("(python|pypy)[0-9.]*t?"))
        .map(Path::toString)
        .orElse(BuildRequest.DEFAULT_PYTHON);
  }

  /// The project's interpreter among those found; empty if it asks for none.
  ///
  /// @param onHost false in a root, where an activated environment has no say
  Optional<Interpreter> choose(List<Interpreter> found, boolean onHost, ProgressListener listener) {
    List<PythonRequest> requests =
        inputs.stream().flatMap(input -> requests(input, listener).stream()).distinct().toList();
    Optional<Interpreter> chosen =
        requests.stream()
            .findFirst()
            .or(() ->
                activated()
                    .filter(_ -> onHost)
                    .flatMap(program ->
                        PythonRequest.ofEnvironment(program.resolveSibling("").resolveSibling(""))))
            .map(request -> best(request, found));
    chosen.ifPresent(python ->
        requests.stream()
            .filter(other -> !other.accepts(python))
            .forEach(other ->
                listener.warn(
                    "%s asks for %s, and this run is for Python %s; choose with --python"
                        .formatted(other.file(), other.name(), python.name().minor()))));
    return chosen;
  }

  private static Interpreter best(PythonRequest request, List<Interpreter> found) {
    return found.stream()
        .filter(request::accepts)
        .min(Comparator.comparing(python -> !python.version().equals(request.version())))
        .orElseThrow(() ->
            AsamanException.badFile(
                request.file(),
                "asks for " + request.name() + ", which was not found",
                "install it, or name an interpreter with --python"));
  }

  /// The one that counts comes first: uv replaces an environment that contradicts
  /// `.python-version`.
  public List<PythonRequest> requests(Path input, ProgressListener listener) {
    List<Path> folders = projectFolders(input);
    List<PythonRequest> requests = new ArrayList<>();
    String name =
        Optional.ofNullable(environment.get("UV_PROJECT_ENVIRONMENT"))
            .filter(value -> !value.isEmpty())
            .orElse(".venv");
    folders.stream()
        .limit(DependencyFileReader.isLock(input) ? 1 : folders.size())
        .flatMap(folder -> PythonRequest.ofEnvironment(folder.resolve(name)).stream())
        .findFirst()
        .ifPresent(requests::add);
    DependencyFileReader.preferredPython(input)
        .flatMap(version -> PythonRequest.parse(input, version))
        .ifPresent(requests::add);
    folders.stream()
        .map(folder -> folder.resolve(".python-version"))
        .map(FileSnapshot::track)
        .filter(Files::isRegularFile)
        .findFirst()
        .ifPresent(file ->
            PythonRequest.ofVersionFile(file)
                .ifPresentOrElse(
                    requests::add,
                    () ->
                        listener.warn(
                            file + " names no version and is ignored; choose with --python")));
    return PackageManager.UV.isProjectLock(input) ? requests.reversed() : requests;
  }

  /// From the file's folder up to the top of its repository, or else to the current folder.
  public static List<Path> projectFolders(Path file) {
    List<Path> folders = new ArrayList<>();
    for (Path folder = file.toAbsolutePath().normalize().getParent();
        folder != null;
        folder = folder.getParent()) {
      folders.add(folder);
      if (FileSnapshot.exists(folder.resolve(".git"))) {
        return folders;
      }
    }
    return folders.stream()
        .limit(Math.max(1, folders.indexOf(Path.of("").toAbsolutePath()) + 1))
        .toList();
  }

  private Optional<Path> activated() {
    return ExecutableSearchPath.of(environment)
        .find(BuildRequest.DEFAULT_PYTHON)
        .filter(program -> isInEnvironment(program.resolveSibling("")));
  }

  private boolean isTrusted(Path folder) {
    return folder.isAbsolute()
        && !isInEnvironment(folder)
        && !isInEnvironment(RealPath.of(folder))
        && checkouts().noneMatch(RealPath.of(folder)::startsWith);
  }

  /// The home folder and those above it hold the user's own Pythons, and are no checkout.
  private Stream<Path> checkouts() {
    Path home = RealPath.of(OperatingSystem.current().home(environment).orElse(Path.of("/")));
    return Stream.concat(inputs.stream(), Stream.of(Path.of("pyproject.toml")))
        .flatMap(file -> projectFolders(file).stream())
        .filter(folder ->
            Stream.of(".git", "pyproject.toml").map(folder::resolve).anyMatch(FileSnapshot::exists))
        .map(RealPath::of)
        .filter(folder -> !home.startsWith(folder));
  }

  /// An environment may hold a whole Python, at any depth. One in the root folder hides no Python
  /// of the system.
  private static boolean isInEnvironment(Path folder) {
    return FileSnapshot.exists(folder.resolveSibling("pyvenv.cfg"))
        || Stream.iterate(
                folder, above -> above != null && above.getNameCount() > 0, Path::getParent)
            .anyMatch(above -> FileSnapshot.exists(above.resolve("pyvenv.cfg")));
  }
}
