package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.python.RequestedPythonVersion;
import org.asaman.sync.read.PythonFinder;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;

/// The Python that a sync installs into.
///
/// @param replacesEnvironment whether the existing environment must be recreated with `python`
record EnvironmentPython(PythonInterpreter python, boolean replacesEnvironment) {
  /// Returns the environment's Python if the project's wheels fit it, and otherwise the Python to
  /// create the environment with.
  static EnvironmentPython of(
      PythonFinder finder, ProjectEnvironment environment, SyncProject project) {
    SyncRequest request = finder.request();
    List<String> chosen =
        finder.planner().resolveLockOptions(request.build(), request.upgrade()).minorVersions();
    List<LockedInterpreter> pythons =
        project.targets().stream()
            .map(SyncTarget::python)
            .filter(python -> !request.kind().hermetic() || chosen.contains(python.minor()))
            .toList();
    if (!environment.exists()) {
      environment.requireCreatable();
      return new EnvironmentPython(
          forNewEnvironment(finder, pythons), /* replacesEnvironment= */ false);
    }
    OutdatedEnvironment outdated = new OutdatedEnvironment(environment, project.input());
    if (!Files.exists(environment.python())) {
      Optional<String> obstacle = outdated.findObstacle();
      if (obstacle.isPresent()) {
        throw AsamanException.badFile(
            environment.folder(),
            Message.of(
                    "the virtual environment's Python no longer exists",
                    Hint.of("delete the environment, then run `asaman sync` again"))
                .withDetail(describeKept(obstacle.get())));
      }
      return new EnvironmentPython(
          forNewEnvironment(finder, pythons), /* replacesEnvironment= */ true);
    }
    PythonInterpreter current =
        finder.planner().resources().probePython(PathCanonicalizer.of(environment.python()));
    String minor = current.name().minor();
    List<String> minors = pythons.stream().map(LockedInterpreter::minor).distinct().toList();
    // If the project allows a range of Python versions, prefer the version of the existing virtual
    // environment, and then the other versions that the wheels were built for.
    List<String> preferred =
        Stream.concat(Stream.of(minor).filter(minors::contains), minors.stream()).toList();
    List<String> requested =
        finder
            .requested(preferred)
            .filter(version ->
                request.build().pythons().isEmpty()
                    && !version.file().endsWith(VirtualEnvironment.CONFIG_FILE_NAME))
            .map(RequestedPythonVersion::minor)
            .toList();
    if (minors.contains(minor)) {
      // `uv run` would replace an environment that does not have the requested Python.
      return requested.stream()
          .findFirst()
          .filter(wanted -> request.installer() == PackageManager.UV && !wanted.equals(minor))
          .map(wanted -> pythons.stream().filter(python -> python.minor().equals(wanted)).toList())
          .filter(wanted -> !wanted.isEmpty() && outdated.findObstacle().isEmpty())
          .flatMap(wanted -> ExceptionTranslator.tryGet(() -> forNewEnvironment(finder, wanted)))
          .map(python -> new EnvironmentPython(python, /* replacesEnvironment= */ true))
          .orElseGet(() -> new EnvironmentPython(current, /* replacesEnvironment= */ false));
    }
    Message mismatch =
        Message.of(
            "the environment has Python "
                + minor
                + ", but the wheels are for "
                + String.join(" and ", minors));
    Hint addPython =
        request.syncHint(
            "to build for this Python too, run",
            "--python",
            Stream.concat(minors.stream(), Stream.of(minor)).toList());
    // The project asks for the Python version that the environment already has. So do not replace
    // the environment: it is the wheels that must be built for this version.
    if (requested.contains(minor)) {
      throw AsamanException.badFile(environment.folder(), mismatch.withHints(addPython));
    }
    Optional<String> obstacle = outdated.findObstacle();
    if (obstacle.isPresent()) {
      throw AsamanException.badFile(
          environment.folder(),
          mismatch
              .withDetail(describeKept(obstacle.get()))
              .withHints(
                  Hint.of(
                      (environment.isProjectLocal() ? "delete" : "deactivate")
                          + " the environment, and sync again"))
              .withHints(request.locked() ? List.of() : List.of(addPython)));
    }
    return new EnvironmentPython(
        forNewEnvironment(finder, pythons), /* replacesEnvironment= */ true);
  }

  private static String describeKept(String obstacle) {
    return "it is not replaced, because " + obstacle;
  }

  private static PythonInterpreter forNewEnvironment(
      PythonFinder finder, List<LockedInterpreter> pythons) {
    return finder.request().build().pythons().stream()
        .map(Path::of)
        .filter(path -> path.getNameCount() > 1)
        .findFirst()
        .map(finder.planner().resources()::probePython)
        .or(() ->
            finder
                .uvProgram()
                .filter(named ->
                    pythons.stream().anyMatch(LockedInterpreter.of(named)::isCompatibleWith)))
        .orElseGet(() ->
            finder.installed(pythons, Hint.of("to only build the wheels, pass `--no-install`")));
  }
}
