package org.asaman.build.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.project.ProjectPythonFinder;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.python.RequestedPythonVersion;

/// Finds the Python interpreters that `asaman verify` uses.
public record VerificationPythonFinder(
    BuildRequest request,
    Map<String, String> environment,
    FileDependentResultCache fileCache,
    Optional<RootfsProgramRunner> rootfs) {
  /// Whether to find only the target Python or all installed Pythons.
  public enum Scope {
    /// Finds only the Python that the user will install the wheels into.
    TARGET,

    /// Like [#TARGET], but takes the default Python if the project's is not installed.
    TARGET_OR_DEFAULT,
    /// Finds all installed Pythons, because rebuilding a published wheel may need the version that
    /// its publisher used.
    ALL;

    public static Scope allIf(boolean mayRebuild) {
      return mayRebuild ? ALL : TARGET;
    }
  }

  /// Returns the Python that the wheels will be installed into, followed by the other Pythons
  /// available for rebuilds.
  List<PythonInterpreter> findAll(ProgressListener listener) {
    return find(Scope.ALL, listener);
  }

  /// Returns the Python that the project runs on. Tries the default Python first, and then other
  /// installations until one fits.
  PythonInterpreter findTarget(ProgressListener listener) {
    try {
      List<ProgressEvent> events = new ArrayList<>();
      PythonInterpreter python = find(Scope.TARGET, events::add).getFirst();
      events.forEach(listener::onEvent);
      return python;
    } catch (AsamanException _) {
      return findAll(listener).getFirst();
    }
  }

  /// Returns the project's Python. If that is not installed, returns the default Python, which is
  /// enough to detect the platform.
  PythonInterpreter findTargetOrDefault(ProgressListener listener) {
    try {
      return findTarget(listener);
    } catch (AsamanException e) {
      if (!request.pythons().isEmpty()) {
        throw e;
      }
      PythonInterpreter python =
          new VerificationPythonFinder(
                  request.withOnlyInputs(List.of(), List.of()), environment, fileCache, rootfs)
              .findTarget(listener);
      // Skip the note about the fallback if the default Python conflicts with a file such as the
      // project's `Dockerfile`. The caller prints a more specific warning about that.
      if (new ProjectPythonFinder(request.requirements(), environment).hasRequest()
          || request.requirements().stream()
              .flatMap(input -> ProjectPythonFinder.findVerificationPreference(input).stream())
              .limit(1)
              .allMatch(preference -> preference.accepts(python))) {
        listener.note(
            "using Python " + python.minorVersion() + ", because the project's is not installed",
            Hint.of("to read the wheels for the project's Python, install that Python"));
      }
      return python;
    }
  }

  private List<PythonInterpreter> find(Scope scope, ProgressListener listener) {
    ProjectPythonFinder projectFinder =
        new ProjectPythonFinder(request.requirements(), environment);
    PythonDiscovery discovery =
        new PythonDiscovery(projectFinder.trustedEnvironment(), fileCache, rootfs);
    List<PythonInterpreter> interpreters =
        new ArrayList<>(
            request.pythonsOrDefault().equals(List.of(PythonInterpreter.DEFAULT_PROGRAM))
                ? discover(projectFinder, discovery, scope, listener)
                : request.pythons().stream().map(discovery::resolve).distinct().toList());
    PythonInterpreter compatiblePython = firstCompatible(request.requirements(), interpreters);
    if (!compatiblePython.equals(interpreters.getFirst())) {
      listener.note(
          "using Python %s, because %s does not support %s"
              .formatted(
                  compatiblePython.minorVersion(),
                  request.requirements().getFirst(),
                  interpreters.getFirst().minorVersion()),
          Hint.of("to select another version, pass `--python`"));
      interpreters.remove(compatiblePython);
      interpreters.addFirst(compatiblePython);
    }
    return interpreters;
  }

  private List<PythonInterpreter> discover(
      ProjectPythonFinder projectFinder,
      PythonDiscovery discovery,
      Scope scope,
      ProgressListener listener) {
    List<PythonInterpreter> installedPythons = scope == Scope.ALL ? discovery.findAll() : List.of();
    PythonInterpreter defaultPython =
        discovery.resolveOrNewest(
            rootfs.isPresent()
                ? PythonInterpreter.DEFAULT_PROGRAM
                : projectFinder.defaultExecutable(),
            () -> installedPythons);
    // If the user passed `--python`, ignore the Python version that the project's files request.
    // This applies even to a plain `--python python3`.
    ProjectPythonFinder effectiveFinder =
        request.pythons().isEmpty()
            ? projectFinder
            : new ProjectPythonFinder(List.of(), environment);
    List<PythonInterpreter> others =
        scope == Scope.ALL
            ? installedPythons
            : findBetter(defaultPython, effectiveFinder, discovery);
    List<PythonInterpreter> candidates =
        Stream.concat(Stream.of(defaultPython), others.stream()).toList();
    PythonInterpreter targetPython =
        effectiveFinder.choose(candidates, rootfs.isEmpty(), listener).orElse(defaultPython);
    return Stream.concat(
            Stream.of(targetPython, defaultPython).distinct(),
            PythonDiscovery.onePerMinor(others).stream())
        .toList();
  }

  /// Returns the first installed Python that has the requested version, including its patch number,
  /// and satisfies `requires-python`. Returns an empty list if there is none, or if `defaultPython`
  /// fits the project.
  private List<PythonInterpreter> findBetter(
      PythonInterpreter defaultPython, ProjectPythonFinder finder, PythonDiscovery discovery) {
    List<RequestedPythonVersion> requested = finder.findRequest(rootfs.isEmpty()).stream().toList();
    List<VersionSpecifierSet> ranges =
        request.requirements().stream()
            .flatMap(file -> DependencyFileReader.requiresPython(file).stream())
            .toList();
    Predicate<PythonInterpreter> fits =
        python ->
            requested.stream().allMatch(version -> version.accepts(python))
                && ranges.stream()
                    .allMatch(range -> range.contains(Version.parse(python.version())));
    Predicate<PythonInterpreter> hasRequestedPatch =
        python ->
            requested.stream()
                .allMatch(version -> (python.version() + ".").startsWith(version.version() + "."));
    if (fits.test(defaultPython)) {
      return List.of();
    }
    // Without a request, `Scope.ALL` considers only the first Python of each minor version too.
    Set<String> minors = new HashSet<>();
    return discovery.stream()
        .filter(python -> !requested.isEmpty() || minors.add(python.name().minor()))
        .filter(fits.and(hasRequestedPatch))
        .limit(1)
        .toList();
  }

  /// Returns the first interpreter that satisfies the `requires-python` of every lock file, or
  /// throws if there is none.
  public static PythonInterpreter firstCompatible(
      List<Path> files, List<PythonInterpreter> interpreters) {
    List<PythonInterpreter> candidates = interpreters;
    for (Path file : files) {
      Optional<VersionSpecifierSet> requiresPython = DependencyFileReader.requiresPython(file);
      if (requiresPython.isPresent()) {
        candidates =
            candidates.stream()
                .filter(python -> requiresPython.get().contains(Version.parse(python.version())))
                .toList();
        if (candidates.isEmpty()) {
          throw AsamanException.badFile(
              file,
              Message.of(
                      "no interpreter found for the required Python " + requiresPython.get(),
                      Hint.of("install one, or pass its path with `--python`"))
                  .withDetails(
                      interpreters.stream()
                          .map(python -> "found Python " + python.version())
                          .distinct()
                          .toList()));
        }
      }
    }
    return candidates.getFirst();
  }
}
