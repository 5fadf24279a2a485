package org.asaman.build.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.project.ProjectPythonFinder;
import org.asaman.host.project.PythonPreference;
import org.asaman.host.python.PythonInterpreter;

/// Selects the project's Python version for `asaman build`, `lock` or `bundle`, if the user did not
/// specify one. If a build lock exists, its Python version is not changed, so that the wheels stay
/// byte-identical.
record DefaultPythonSelector(BuildPlanner planner, BuildRequest request) {
  /// Returns the request with its Python selected: a downloadable one for a hermetic build, and
  /// otherwise an installed one.
  BuildRequest select() {
    return request.settings().toolchain().hermetic() ? selectHermetic() : selectInstalled();
  }

  BuildRequest selectHermetic() {
    Optional<PythonPreference> preference = findPreference().filter(_ -> locks().isEmpty());
    if (preference.isEmpty()) {
      return request;
    }
    Optional<String> machine = findDefaultPython().map(python -> python.name().minor());
    List<String> minors = preference.get().hermeticMinors();
    if (machine.filter(minors::contains).isPresent()) {
      return request;
    }
    if (minors.isEmpty()) {
      machine.map(preference.get()::notHermeticWarning).ifPresent(planner.listener()::warn);
      return request;
    }
    planner.listener().note(preference.get().usedNote(minors.getFirst()));
    return request.withPythons(List.of(minors.getFirst()));
  }

  private BuildRequest selectInstalled() {
    return findPreference()
        .flatMap(preference ->
            findDefaultPython().flatMap(fallback -> findReplacement(preference, fallback)))
        .map(python -> request.withPython(python.executable()))
        .orElse(request);
  }

  /// Returns the Python to use instead of `python3`, or empty to use `python3`.
  private Optional<PythonInterpreter> findReplacement(
      PythonPreference preference, PythonInterpreter fallback) {
    if (preference.accepts(fallback)) {
      return Optional.empty();
    }
    List<String> locked = locks().stream().map(lock -> lock.interpreter().minor()).toList();
    Optional<String> obstacle = findObstacle(preference, locked);
    if (obstacle.isPresent()) {
      Message warning =
          preference.ignoredWarning(fallback.name().minor()).withCause(obstacle.get());
      planner.listener().warn(warning.withHints(Hint.of("to select a version, pass `--python`")));
      return Optional.empty();
    }
    PythonPreference wanted =
        locked.isEmpty() ? preference : preference.narrowedTo(locked.getFirst());
    PythonInterpreter python =
        wanted.select(
            fallback,
            () -> planner.systemFactory().findInstalledPythons(inputs()),
            planner.listener());
    return python.equals(fallback) ? Optional.empty() : Optional.of(python);
  }

  private Optional<String> findObstacle(PythonPreference preference, List<String> locked) {
    if (!preference.minors().containsAll(locked)) {
      return Optional.of("the build lock is for Python " + String.join(" and ", locked));
    }
    if (!request.settings().isolation()) {
      return Optional.of("a build without isolation uses the packages of `python3`");
    }
    return Optional.of("the active virtual environment has that version")
        .filter(_ -> finder().hasActiveVenv());
  }

  private Optional<PythonPreference> findPreference() {
    boolean isChosen =
        !request.pythons().isEmpty()
            || request.rootfs().isPresent()
            || planner.inputFiles().locks(request).stream()
                .anyMatch(lock -> !lock.hermeticToolchains().isEmpty())
            || locks().stream().anyMatch(lock -> lock.hermeticToolchain().isPresent());
    return isChosen
        ? Optional.empty()
        : inputs().stream()
            .flatMap(input -> finder().findPreference(input, planner.listener()).stream())
            .findFirst();
  }

  private List<BuildLock> locks() {
    return Stream.concat(
            planner.inputFiles().loadBundle(request, planner.resources().store()).stream(),
            planner.inputFiles().locks(request).stream()
                .flatMap(lock -> lock.tryRead().stream())
                .map(MultiTargetBuildLock::first))
        .toList();
  }

  private Optional<PythonInterpreter> findDefaultPython() {
    return ExceptionTranslator.tryGet(
        () -> planner.systemFactory().hostDiscovery().resolve(PythonInterpreter.DEFAULT_PROGRAM));
  }

  private ProjectPythonFinder finder() {
    return new ProjectPythonFinder(inputs(), planner.resources().environment());
  }

  private List<Path> inputs() {
    return Stream.concat(
            request.requirements().stream(),
            request.projects().stream().map(folder -> folder.resolve("pyproject.toml")))
        .toList();
  }
}
