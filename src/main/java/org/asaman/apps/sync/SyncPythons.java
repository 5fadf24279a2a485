package org.asaman.apps.sync;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.lockfile.BuildLock;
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

/// Chooses the Pythons of the lock, and the one of the environment. It downloads none.
record SyncPythons(SyncRequest request, Planner planner, Optional<LockTargets> before) {
  private static final int OLDEST_MINOR = 10;
  private static final int HIGHEST_NUMBER = 40;

  /// Those that the options name, or else the lock, or else the project.
  List<LockedInterpreter> wanted(Supplier<ProjectEnvironment> environment) {
    BuildRequest build = request.build();
    if (!request.isHermetic()) {
      refuseIf(
          build.pythons().size() > 1,
          "only a hermetic lock holds several Pythons",
          "add --hermetic, or name one");
      return List.of(
          before
              .filter(_ -> build.pythons().isEmpty())
              .map(lock -> lock.first().interpreter())
              .orElseGet(() -> LockedInterpreter.of(usual())));
    }
    List<String> minors =
        choosesAmongLocked()
            ? before.orElseThrow().pythons()
            : !build.pythons().isEmpty()
                    || !planner.files().lockOf(request.input()).hermetic().isEmpty()
                ? planner.pythonsToLock(build)
                : before
                    .map(LockTargets::pythons)
                    .orElseGet(() -> List.of(ofProject(environment.get())));
    for (String minor : minors) {
      if (!isSupported(minor)) {
        throw AsamanException.badFile(
            request.input(),
            "needs Python " + required() + ", not " + minor,
            "run asaman sync --python "
                + minors.stream()
                    .filter(this::isSupported)
                    .reduce((one, other) -> one + " --python " + other)
                    .orElseGet(() -> ofProject(environment.get())));
      }
    }
    asked()
        .filter(
            one -> !one.file().endsWith(VirtualEnvironment.CONFIG) && !minors.contains(one.minor()))
        .findFirst()
        .ifPresent(one ->
            planner
                .listener()
                .on(
                    new Event.Warning(
                        "%s asks for %s, which %s lacks; to switch, run asaman sync --python %s"
                            .formatted(
                                one.file().getFileName(),
                                one.name(),
                                request.lockFile(),
                                one.minor()))));
    return minors.stream()
        .map(minor ->
            before
                .flatMap(lock -> lock.find(minor))
                .filter(lock -> lock.hermetic().isPresent())
                .map(BuildLock::interpreter)
                .orElse(LockedInterpreter.hermetic(minor)))
        .toList();
  }

  /// With `--locked`, as in a CI matrix, `--python` only chooses the Python of the environment.
  private boolean choosesAmongLocked() {
    return request.locked()
        && request.isHermetic()
        && !request.build().pythons().isEmpty()
        && before
            .filter(lock -> lock.pythons().containsAll(planner.pythonsToLock(request.build())))
            .isPresent();
  }

  private String ofProject(ProjectEnvironment environment) {
    Optional<PythonRequest> named =
        Stream.concat(
                PythonRequest.ofEnvironment(environment.folder())
                    .filter(_ -> request.installer() != Installer.UV)
                    .stream(),
                asked())
            .filter(one -> isSupported(one.minor()))
            .findFirst();
    if (named.isPresent()) {
      refuseIf(
          named.get().freeThreaded() || !named.get().implementation().equals("cpython"),
          named.get().file()
              + " asks for "
              + named.get().name()
              + ", and hermetic builds support only standard CPython",
          "first run asaman lock --python PATH, which uses the compilers of this machine");
      return named.get().minor();
    }
    List<String> supported =
        IntStream.range(OLDEST_MINOR, HIGHEST_NUMBER)
            .mapToObj(minor -> "3." + minor)
            .filter(this::isSupported)
            .toList();
    try {
      String usual = usual().minorVersion();
      return supported.isEmpty() || supported.contains(usual) ? usual : supported.getFirst();
    } catch (AsamanException e) {
      return supported.stream().findFirst().orElseThrow(() -> e); // it need not be installed
    }
  }

  private Stream<PythonRequest> asked() {
    return new ProjectPython(List.of(), planner.host().environment())
        .requests(request.input(), planner.listener()).stream()
            .filter(one -> one.minor().contains("."));
  }

  private Interpreter usual() {
    return planner.systems().toVerify(request.build(), false).getFirst();
  }

  private SpecifierSet required() {
    return planner.files().parsed(request.input()).requiresPython().orElse(SpecifierSet.ANY);
  }

  private boolean isSupported(String minor) {
    SpecifierSet required = required();
    return IntStream.range(0, HIGHEST_NUMBER)
        .anyMatch(patch -> required.contains(Version.parse(minor + "." + patch)));
  }

  Map<String, String> markers(LockedInterpreter python) {
    return python.markers(this::usual);
  }

  /// The request that locks or builds for these.
  BuildRequest request(List<LockedInterpreter> pythons) {
    BuildRequest build = request.build();
    if (request.isHermetic()) {
      return build.withPythons(pythons.stream().map(LockedInterpreter::minor).toList());
    }
    return build.pythons().isEmpty() && build.root().isEmpty()
        ? build.withPython(installed(pythons, "").executable())
        : build;
  }

  /// The Python that the environment has, or will be made with.
  Interpreter toInstall(ProjectEnvironment environment, List<LockedInterpreter> locked) {
    List<LockedInterpreter> pythons =
        locked.stream()
            .filter(one ->
                !choosesAmongLocked()
                    || planner.pythonsToLock(request.build()).contains(one.minor()))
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
    List<String> minors = pythons.stream().map(LockedInterpreter::minor).toList();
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
    List<String> minors = pythons.stream().map(LockedInterpreter::minor).toList();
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
                            && (python.isStable() || !request.isHermetic())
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
