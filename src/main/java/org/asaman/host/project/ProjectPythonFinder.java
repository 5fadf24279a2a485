package org.asaman.host.project;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.applock.UvProjectEnvironment;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.Dockerfile;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.python.RequestedPythonVersion;

/// Finds the Python that a project uses. Executables in the project or in a virtual environment are
/// untrusted, so this class never runs them.
///
/// @param inputs the project's lock files and requirements files, highest priority first
public record ProjectPythonFinder(List<Path> inputs, Map<String, String> environment) {
  /// Returns the environment variables to use when searching for Pythons. Virtual environments and
  /// project folders are removed from `PATH`, because their executables are untrusted.
  public Map<String, String> trustedEnvironment() {
    return TrackedEnvironmentVariables.of(environment)
        .with(
            "PATH",
            ExecutableSearchPath.of(environment).folders().stream()
                .filter(this::isTrusted)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator)));
  }

  /// Returns the Python that the active virtual environment was created from, or `python3` as a
  /// fallback.
  ///
  /// For safety, never returns an executable that lies inside the project or a virtual environment.
  public String defaultExecutable() {
    return findActiveVenvPython()
        .map(PathCanonicalizer::of)
        .filter(executable ->
            isTrusted(executable.resolveSibling(""))
                && String.valueOf(executable.getFileName()).matches("(python|pypy)[0-9.]*t?"))
        .map(Path::toString)
        .orElse(PythonInterpreter.DEFAULT_PROGRAM);
  }

  /// Chooses the candidate that has the project's requested Python version. If the project requests
  /// none, falls back to the version of the active virtual environment. Returns empty if neither
  /// gives a version.
  ///
  /// @param onHost true if the candidates are installed on this machine, false if they are in a
  ///   container image. The fallback applies only on this machine
  public Optional<PythonInterpreter> choose(
      List<PythonInterpreter> candidates, boolean onHost, ProgressListener listener) {
    List<RequestedPythonVersion> requests = readAllRequests(listener);
    Optional<PythonInterpreter> selectedPython =
        selectRequest(requests, onHost).map(request -> findBestMatch(request, candidates));
    selectedPython.ifPresent(python ->
        requests.stream()
            .filter(request -> !request.accepts(python))
            .forEach(request ->
                listener.warn(
                    "%s requests %s, but this run uses Python %s"
                        .formatted(request.file(), request.displayName(), python.name().minor()),
                    Hint.of("to select a version, pass `--python`"))));
    return selectedPython;
  }

  /// Returns the Python version that [#choose] looks for.
  public Optional<RequestedPythonVersion> findRequest(boolean onHost) {
    return selectRequest(readAllRequests(_ -> {}), onHost);
  }

  private Optional<RequestedPythonVersion> selectRequest(
      List<RequestedPythonVersion> requests, boolean onHost) {
    return requests.stream()
        .findFirst()
        .or(() ->
            findActiveVenvPython()
                .filter(_ -> onHost)
                .map(executable -> executable.resolveSibling("").resolveSibling(""))
                .flatMap(RequestedPythonVersion::fromVirtualEnvironment));
  }

  private List<RequestedPythonVersion> readAllRequests(ProgressListener listener) {
    return inputs.stream()
        .flatMap(input -> readRequests(input, listener).stream())
        .distinct()
        .toList();
  }

  private static PythonInterpreter findBestMatch(
      RequestedPythonVersion request, List<PythonInterpreter> candidates) {
    return candidates.stream()
        .filter(request::accepts)
        .min(Comparator.comparing(python -> !python.version().equals(request.version())))
        .orElseThrow(() ->
            AsamanException.badFile(
                request.file(),
                "no interpreter found for the requested " + request.displayName(),
                Hint.of("install it, or select an interpreter with `--python`")));
  }

  /// Returns the Python versions that the project asks for, highest priority first.
  ///
  /// The order is `.venv`, the dependency file (such as `Pipfile.lock`), and `.python-version`. For
  /// a `uv.lock` it is reversed, because uv lets `.python-version` override an existing `.venv`.
  /// The exception is a `.python-version` with a range that includes the version of `.venv`.
  public List<RequestedPythonVersion> readRequests(Path input, ProgressListener listener) {
    List<Path> folders = projectFolders(input);
    List<RequestedPythonVersion> requests = new ArrayList<>();
    folders.stream()
        .limit(DependencyFileReader.isLock(input) ? 1 : folders.size())
        .flatMap(folder ->
            RequestedPythonVersion.fromVirtualEnvironment(
                UvProjectEnvironment.locate(folder, environment))
                .stream())
        .findFirst()
        .ifPresent(requests::add);
    DependencyFileReader.preferredPython(input)
        .flatMap(version -> RequestedPythonVersion.parse(input, version))
        .ifPresent(requests::add);
    folders.stream()
        .flatMap(folder -> RequestedPythonVersion.VERSION_FILE_NAMES.stream().map(folder::resolve))
        .filter(file -> InputFile.of(file).isRegularFile())
        .findFirst()
        .ifPresent(file ->
            RequestedPythonVersion.fromVersionFile(file)
                .ifPresentOrElse(
                    requests::add,
                    () ->
                        listener.warn(
                            "ignoring " + file + ", which has no Python version",
                            Hint.of("to select a version, pass `--python`"))));
    boolean keepsEnvironment =
        requests.size() > 1
            && requests.getLast().minors().contains(requests.getFirst().minor())
            && requests.getLast().isRange();
    return PackageManager.UV.isProjectLock(input) && !keepsEnvironment
        ? requests.reversed()
        : requests;
  }

  /// Returns the Python that the project of `input` prefers. Tries [#readRequests] first, then the
  /// files of other tools, such as a `Dockerfile`, and then `requires-python`. Versions that
  /// `requires-python` excludes are skipped.
  public Optional<PythonPreference> findPreference(Path input, ProgressListener listener) {
    return findPreference(input, readRequests(input, listener));
  }

  /// Returns the first exact version that `requests` or the files of other tools ask for. A range
  /// such as `>=3.11` excludes the versions outside it from all later requests. If no exact version
  /// remains, returns the range.
  public static Optional<PythonPreference> findPreference(
      Path input, List<RequestedPythonVersion> requests) {
    Optional<PythonPreference> range = findRange(input);
    for (RequestedPythonVersion request :
        Stream.concat(
                requests.stream(),
                DeclaredPythonReader.read(input, declaringFolders(input)).stream())
            .toList()) {
      PythonPreference requested = PythonPreference.of(request);
      PythonPreference allowed = range.map(requested::within).orElse(requested);
      if (allowed.minors().stream().anyMatch(PythonVersionName::isValid)) {
        if (!request.isRange()) {
          return Optional.of(allowed);
        }
        range = Optional.of(allowed);
      }
    }
    return range;
  }

  /// Returns the Python version that the project's files request, such as `3.12`, whether or not it
  /// is installed. Returns empty for a range.
  public Optional<String> findStatedPython(Path input) {
    return findPreference(input, _ -> {})
        .filter(PythonPreference::isExact)
        .map(preference -> PythonVersionName.of(preference.minors().getFirst()).languageVersion());
  }

  /// Like [#findPreference], for a caller that has already considered [#readRequests].
  public static Optional<PythonPreference> findDeclaredPreference(Path input) {
    return findPreference(input, List.of());
  }

  /// Like [#findDeclaredPreference], but if the Python versions in the input's `[tool.asaman.sync]`
  /// table conflict with the result, returns those. Otherwise adding a `Dockerfile` could change
  /// the Python for which markers are evaluated, and verification would skip a package that gets
  /// installed.
  public static Optional<PythonPreference> findVerificationPreference(Path input) {
    return findDeclaredPreference(input)
        .map(declared ->
            findSyncedPreference(input)
                .filter(synced -> Collections.disjoint(synced.minors(), declared.minors()))
                .orElse(declared));
  }

  private static Optional<PythonPreference> findSyncedPreference(Path input) {
    return ExceptionTranslator.tryFind(() -> {
      ProjectConfig settings = SettingsFiles.beside(input);
      return settings
          .findSyncConfig(input)
          .map(table -> BuildLockOptions.of(table, settings).minorVersions())
          .filter(minors -> !minors.isEmpty())
          .map(minors -> PythonPreference.of(Path.of(settings.settingsFile().path()), minors));
    });
  }

  /// Returns true if a virtual environment is active, or [#readRequests] finds a version for any
  /// input.
  public boolean hasRequest() {
    return hasActiveVenv()
        || inputs.stream().anyMatch(input -> !readRequests(input, _ -> {}).isEmpty());
  }

  public boolean hasActiveVenv() {
    return findActiveVenvPython().isPresent();
  }

  /// Returns the Dockerfiles of the project of `input`.
  public static List<Dockerfile> findDockerfiles(Path input) {
    return Dockerfile.findIn(declaringFolders(input));
  }

  private static Optional<PythonPreference> findRange(Path input) {
    Path pyproject = ProjectRootFinder.find(input).resolve("pyproject.toml");
    return ExceptionTranslator.tryFind(() -> DependencyFileReader.requiresPython(input))
        .map(range -> PythonPreference.of(input, range))
        .or(() ->
            DeclaredPythonReader.readRange(pyproject)
                .map(range -> PythonPreference.of(pyproject, range)));
  }

  /// Returns the folders of [#projectFolders], and the project's root if that lies above them.
  private static List<Path> declaringFolders(Path input) {
    return Stream.concat(
            projectFolders(input).stream(),
            Stream.of(ProjectRootFinder.find(input).toAbsolutePath().normalize()))
        .distinct()
        .toList();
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
        return List.copyOf(folders);
      }
    }
    return folders.stream()
        .limit(Math.max(1, folders.indexOf(Path.of("").toAbsolutePath()) + 1))
        .toList();
  }

  private Optional<Path> findActiveVenvPython() {
    return ExecutableSearchPath.of(environment)
        .find(PythonInterpreter.DEFAULT_PROGRAM)
        .filter(executable -> isInVenv(executable.resolveSibling("")));
  }

  private boolean isTrusted(Path folder) {
    return folder.isAbsolute()
        && !isInVenv(folder)
        && !isInVenv(PathCanonicalizer.of(folder))
        && findCheckouts().noneMatch(PathCanonicalizer.of(folder)::startsWith);
  }

  /// Returns the project folders that the user is working in, recognized by `.git` or
  /// `pyproject.toml`. A cloned project could contain a malicious `python`, so executables in these
  /// folders are not trusted.
  ///
  /// The home folder and its parents are never returned, because users install their own Pythons
  /// there.
  private Stream<Path> findCheckouts() {
    Path home =
        PathCanonicalizer.of(OperatingSystem.current().home(environment).orElse(Path.of("/")));
    return Stream.concat(inputs.stream(), Stream.of(Path.of("pyproject.toml")))
        .flatMap(file -> projectFolders(file).stream())
        .filter(folder ->
            Stream.of(".git", "pyproject.toml")
                .map(folder::resolve)
                .anyMatch(FileAccessTracker::exists))
        .map(PathCanonicalizer::of)
        .filter(folder -> !home.startsWith(folder));
  }

  /// Returns true if `folder` is inside a virtual environment. Looks for `pyvenv.cfg` in the folder
  /// and in all its ancestors, because a whole Python installation can be nested in a venv.
  ///
  /// A `pyvenv.cfg` in `/` counts only for top-level folders such as `/bin`. Otherwise the whole
  /// machine would count as one venv.
  private static boolean isInVenv(Path folder) {
    return FileAccessTracker.exists(folder.resolveSibling("pyvenv.cfg"))
        || Stream.iterate(
                folder,
                ancestor -> ancestor != null && ancestor.getNameCount() > 0,
                Path::getParent)
            .anyMatch(ancestor -> FileAccessTracker.exists(ancestor.resolve("pyvenv.cfg")));
  }
}
