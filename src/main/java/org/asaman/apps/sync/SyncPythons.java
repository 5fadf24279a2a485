package org.asaman.apps.sync;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.plan.ProjectPython;
import org.asaman.engine.process.Site;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.python.PythonRequest;
import org.asaman.engine.request.BuildRequest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.check.installed.VirtualEnvironment;

/// Finds this machine's Pythons for a build and for the environment. It downloads none.
record SyncPythons(SyncRequest request, Planner planner) {

  SyncTargets targets() {
    Optional<LockTargets> before = planner.files().lockOf(request.input()).readable();
    return new SyncTargets(
        planner.files(),
        new Lazy<>(() ->
            before.isPresent() && request.build().pythons().isEmpty()
                ? before.get().first().interpreter()
                : LockedInterpreter.of(usual())),
        this::usual);
  }

  Stream<PythonRequest> asked() {
    return new ProjectPython(List.of(), planner.host().environment())
        .requests(request.input(), planner.listener()).stream()
            .filter(one -> one.minor().contains("."));
  }

  Interpreter usual() {
    return planner.systems().toVerify(request.build(), false).getFirst();
  }

  SpecifierSet required() {
    return planner.files().parsed(request.input()).requiresPython().orElse(SpecifierSet.ANY);
  }

  /// The request that locks or builds for these.
  BuildRequest request(List<LockedInterpreter> pythons) {
    BuildRequest build = request.build();
    if (request.kind().hermetic()) {
      return build.withTargets(pythons.stream().map(LockedInterpreter::target).toList());
    }
    return build.pythons().isEmpty() && build.root().isEmpty()
        ? build.withPython(installed(pythons, "").executable())
        : build;
  }

  /// The Python that the environment has, or will be made with.
  Interpreter toInstall(ProjectEnvironment environment, List<LockedInterpreter> locked) {
    List<String> named = planner.kindToLock(request.build(), request.choice()).minors();
    List<LockedInterpreter> pythons =
        locked.stream()
            .filter(one -> !request.kind().hermetic() || named.contains(one.minor()))
            .toList();
    if (!environment.exists()) {
      environment.requireFree();
      return request.build().pythons().stream()
          .filter(name -> Path.of(name).getNameCount() > 1)
          .findFirst()
          .map(path -> probe(Path.of(path)))
          .orElseGet(() -> installed(pythons, ", or add --no-install"));
    }
    if (!Files.exists(environment.python())) {
      throw AsamanException.badFile(
          environment.folder(), "has lost its Python", "delete it, and run asaman sync again");
    }
    Interpreter python = probe(RealPath.of(environment.python()));
    List<String> minors = pythons.stream().map(LockedInterpreter::minor).distinct().toList();
    if (!minors.contains(python.minorVersion())) {
      throw AsamanException.badFile(
          environment.folder(),
          "has Python "
              + python.minorVersion()
              + ", and the wheels are for "
              + String.join(" and ", minors),
          (request.build().pythons().isEmpty()
                      && asked()
                          .anyMatch(one ->
                              !one.file().endsWith(VirtualEnvironment.CONFIG)
                                  && one.minor().equals(python.minorVersion()))
                  ? "to keep both, "
                  : (environment.isOwn() ? "delete" : "deactivate") + " it and run this again, or ")
              + "run asaman sync --python "
              + String.join(" --python ", minors)
              + " --python "
              + python.minorVersion());
    }
    return python;
  }

  private Interpreter probe(Path program) {
    return Interpreter.probe(
        program.toString(), planner.host().environment(), Site.HOST, planner.host().files());
  }

  /// uv would replace an environment that contradicts `.python-version`, so that comes first.
  private Interpreter installed(List<LockedInterpreter> pythons, String otherwise) {
    List<String> minors = pythons.stream().map(LockedInterpreter::minor).distinct().toList();
    List<String> versions =
        Stream.concat(
                asked()
                    .filter(one -> minors.contains(one.minor()))
                    .flatMap(one -> Stream.of(one.version(), one.minor())),
                minors.stream())
            .distinct()
            .toList();
    return versions.stream()
        .flatMap(version ->
            planner
                .systems()
                .installed(
                    LockedInterpreter.minor(version),
                    python ->
                        (python.version() + ".").startsWith(version + ".")
                            && python.implementation().equals(pythons.getFirst().implementation())
                            && (python.isStable() || !request.kind().hermetic())
                            && Version.tryParse(python.version())
                                .filter(required()::contains)
                                .isPresent())
                .stream())
        .findFirst()
        .orElseThrow(() ->
            new AsamanException(
                new Problem.BadInterpreter(
                    "Python " + String.join(" or ", minors),
                    "not found",
                    "install it, as with uv python install " + versions.getFirst() + otherwise)));
  }
}
