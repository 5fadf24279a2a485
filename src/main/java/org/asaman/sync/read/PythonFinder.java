package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.project.ProjectPythonFinder;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.python.RequestedPythonVersion;

/// Finds the Pythons of this machine that a project can use. It downloads none.
public record PythonFinder(SyncRequest request, BuildPlanner planner) {
  RequirementSelector selector() {
    Optional<MultiTargetBuildLock> lock = planner.inputFiles().lockOf(request.input()).tryRead();
    return new RequirementSelector(
        planner.inputFiles(),
        new Lazy<>(() ->
            lock.isPresent() && request.build().pythons().isEmpty()
                ? lock.get().first().interpreter()
                : LockedInterpreter.of(defaultPython())),
        this::defaultPython);
  }

  /// Replaces a version such as 3.12 with 3.12.4 where a marker depends on the patch version.
  public SyncRequest withFullVersions(List<LockedInterpreter> pythons) {
    return selector().withFullVersions(request, pythons);
  }

  /// Returns the Python versions that `UV_PYTHON` and files such as `.python-version` request. A
  /// range such as `>=3.11` becomes a single version, one of `preferred` if possible.
  public Stream<RequestedPythonVersion> requested(List<String> preferred) {
    return requested().map(python -> python.narrowedTo(preferred));
  }

  /// The versions and ranges that `UV_PYTHON` and files such as `.python-version` ask for.
  Stream<RequestedPythonVersion> requested() {
    return Stream.concat(
            ofUvVariable().stream(),
            new ProjectPythonFinder(List.of(), planner.resources().environment())
                .readRequests(request.input(), planner.listener()).stream())
        .filter(python -> python.isRange() || python.minor().contains("."));
  }

  /// The version that `UV_PYTHON` asks for, itself or as the program that it names.
  public Optional<RequestedPythonVersion> ofUvVariable() {
    Path origin = Path.of("UV_PYTHON");
    return uvProgram()
        .map(python ->
            new RequestedPythonVersion(
                origin, python.implementation(), python.version(), python.isFreeThreaded()))
        .or(() ->
            uvPython()
                .flatMap(name -> {
                  Optional<RequestedPythonVersion> version =
                      RequestedPythonVersion.parse(origin, name.replaceFirst(".*[/\\\\]", ""));
                  if (version.isEmpty()) {
                    planner
                        .listener()
                        .warn(
                            "ignoring UV_PYTHON: unsupported value '" + name + "'",
                            Hint.of("set it to a version such as 3.15, or a Python's path"));
                  }
                  return version;
                }));
  }

  /// The program that `UV_PYTHON` names, if it is no version. A folder stands for its `bin/python`.
  public Optional<PythonInterpreter> uvProgram() {
    SharedBuildResources host = planner.resources();
    return uvPython()
        .filter(name -> RequestedPythonVersion.parse(Path.of(""), name).isEmpty())
        .flatMap(name ->
            ExecutableSearchPath.of(host.environment())
                .find(name)
                .or(() -> PortablePath.parse(name)))
        .map(path ->
            FileAccessTracker.isDirectory(path)
                ? path.resolve(OperatingSystem.current().scriptPath("python"))
                : path)
        .filter(FileAccessTracker::isRegularFile)
        .map(program -> host.probePython(PathCanonicalizer.of(program)));
  }

  private Optional<String> uvPython() {
    return UvSettings.of(request.input(), planner.resources().environment())
        .python()
        .filter(_ -> request.build().pythons().isEmpty());
  }

  public PythonInterpreter defaultPython() {
    return planner.systemFactory().findDefaultPython(request.build());
  }

  /// Whether the project's lock allows any release of this minor version.
  boolean isSupported(String minor) {
    return PythonVersionName.of(minor).newestPatchIn(requiresPython()).isPresent();
  }

  VersionSpecifierSet requiresPython() {
    return planner
        .inputFiles()
        .parse(request.input())
        .requiresPython()
        .orElse(VersionSpecifierSet.ANY);
  }

  /// Returns the options for locking or building with these Pythons.
  public BuildRequest buildRequest(List<LockedInterpreter> pythons) {
    BuildRequest build = request.build();
    if (request.kind().hermetic()) {
      return build.withTargets(pythons.stream().map(LockedInterpreter::target).toList());
    }
    return build.pythons().isEmpty() && build.rootfs().isEmpty()
        ? build.withPython(installed(pythons).executable())
        : build;
  }

  /// Finds an installed Python with one of these versions. It prefers the one in `.python-version`,
  /// as uv would replace an environment that has any other.
  ///
  /// @param alternatives extra advice for the error message if no Python is found
  public PythonInterpreter installed(List<LockedInterpreter> pythons, Hint... alternatives) {
    List<String> minors = pythons.stream().map(LockedInterpreter::minor).distinct().toList();
    List<String> versions =
        Stream.concat(
                requested(minors)
                    .filter(python -> minors.contains(python.minor()))
                    .flatMap(python -> Stream.of(python.pythonName().toString(), python.minor())),
                minors.stream())
            .distinct()
            .toList();
    // Prefer a Python within the requested range, such as `>=3.12.4`. Otherwise accept any patch
    // release that the project's `requires-python` allows.
    VersionSpecifierSet range =
        requested()
            .map(RequestedPythonVersion::range)
            .reduce(requiresPython(), VersionSpecifierSet::and);
    for (VersionSpecifierSet allowed : Stream.of(range, requiresPython()).distinct().toList()) {
      for (String version : versions) {
        Optional<PythonInterpreter> python =
            findInstalled(PythonVersionName.of(version), pythons.getFirst(), allowed);
        if (python.isPresent()) {
          return python.get();
        }
      }
    }
    Hint install =
        Hint.command(
            "install one, for example with", "uv", "python", "install", versions.getFirst());
    Message message =
        Message.of("no matching interpreter was found", install).withHints(alternatives);
    throw new AsamanException(
        new Problem.BadInterpreter("Python " + String.join(" or ", minors), message));
  }

  private Optional<PythonInterpreter> findInstalled(
      PythonVersionName name, LockedInterpreter locked, VersionSpecifierSet allowed) {
    Predicate<PythonInterpreter> matches =
        python ->
            (python.version() + ".").startsWith(name.version() + ".")
                && python.implementation().equals(locked.implementation())
                && (python.isStable() || !request.kind().hermetic())
                && Version.tryParse(python.version()).filter(allowed::contains).isPresent();
    return planner.systemFactory().findInstalledPython(name.minor(), matches);
  }
}
