package org.asaman.sync.read;
import org.asaman.formats.config.PythonName;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.plan.ProjectPython;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.python.PythonRequest;
import org.asaman.engine.request.BuildRequest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;

/// Finds the Pythons of this machine that a project can use. It downloads none.
public record PythonFinder(SyncRequest request, Planner planner) {
  RequirementSelector selector() {
    Optional<LockTargets> lock = planner.files().lockOf(request.input()).readable();
    return new RequirementSelector(
        planner.files(),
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

  /// The versions that `UV_PYTHON` and files such as `.python-version` ask for.
  public Stream<PythonRequest> requested() {
    return Stream.concat(
            ofUvVariable().stream(),
            new ProjectPython(List.of(), planner.host().environment())
                .requests(request.input(), planner.listener()).stream())
        .filter(python -> python.minor().contains("."));
  }

  /// The Python that `UV_PYTHON` names for a uv project. Of a path, only the file name counts.
  public Optional<PythonRequest> ofUvVariable() {
    return Optional.ofNullable(planner.host().environment().get("UV_PYTHON"))
        .filter(_ -> request.installer() == Installer.UV && request.build().pythons().isEmpty())
        .flatMap(
            name -> PythonRequest.parse(Path.of("UV_PYTHON"), name.replaceFirst(".*[/\\\\]", "")));
  }

  Interpreter defaultPython() {
    return planner.systems().toVerify(request.build(), false).getFirst();
  }

  SpecifierSet requiresPython() {
    return planner.files().parsed(request.input()).requiresPython().orElse(SpecifierSet.ANY);
  }

  /// Returns the options for locking or building with these Pythons.
  public BuildRequest buildRequest(List<LockedInterpreter> pythons) {
    BuildRequest build = request.build();
    if (request.kind().hermetic()) {
      return build.withTargets(pythons.stream().map(LockedInterpreter::target).toList());
    }
    return build.pythons().isEmpty() && build.root().isEmpty()
        ? build.withPython(installed(pythons, "").executable())
        : build;
  }

  /// Finds an installed Python with one of these versions. It prefers the one in `.python-version`,
  /// as uv would replace an environment that has any other.
  ///
  /// @param alternative extra advice for the error message if no Python is found
  public Interpreter installed(List<LockedInterpreter> pythons, String alternative) {
    List<String> minors = pythons.stream().map(LockedInterpreter::minor).distinct().toList();
    List<String> versions =
        Stream.concat(
                requested()
                    .filter(python -> minors.contains(python.minor()))
                    .flatMap(python -> Stream.of(python.pythonName().toString(), python.minor())),
                minors.stream())
            .distinct()
            .toList();
    return versions.stream()
        .flatMap(version ->
            planner
                .systems()
                .installed(
                    PythonName.of(version).minor(),
                    python ->
                        (python.version() + ".").startsWith(PythonName.of(version).version() + ".")
                            && python.implementation().equals(pythons.getFirst().implementation())
                            && (python.isStable() || !request.kind().hermetic())
                            && Version.tryParse(python.version())
                                .filter(requiresPython()::contains)
                                .isPresent())
                .stream())
        .findFirst()
        .orElseThrow(() ->
            new AsamanException(
                new Problem.BadInterpreter(
                    "Python " + String.join(" or ", minors),
                    "not found",
                    "install it, as with uv python install " + versions.getFirst() + alternative)));
  }
}
