package org.asaman.apps.sync;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.lockfile.LockKind;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.python.PythonRequest;
import org.asaman.engine.toolchain.BuildRules;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.config.SyncTable;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.check.installed.VirtualEnvironment;

/// Decides what is synced, from the options and the settings. It downloads nothing.
record SyncChoices(SyncRequest request, Planner planner, SyncPythons pythons) {
  private static final int OLDEST_MINOR = 10;
  private static final int HIGHEST_NUMBER = 40;

  /// The request with its kind of lock: what the options name, or else the settings, or else the
  /// project.
  SyncRequest choose(Supplier<ProjectEnvironment> environment) {
    LockKind had = had();
    LockKind kind = planner.kindToLock(request.with(had, Set.of(), true).build(), request.choice());
    boolean named = !request.build().pythons().isEmpty();
    if (!kind.hermetic()) {
      kind =
          named || kind.pythons().isEmpty()
              ? kind.forMinors(List.of(pythons.usual().minorVersion()))
              : kind;
    } else {
      if (!named && had.pythons().isEmpty()) {
        kind = kind.withPythons(List.of(ofProject(environment.get())));
      } else if (request.locked() && had.minors().containsAll(kind.minors())) {
        // As in a CI matrix, --python only chooses for the environment.
        kind = kind.withPythons(had.pythons());
      }
      if (request.locked() && had.platforms().containsAll(kind.platforms())) {
        kind = kind.withPlatforms(had.platforms());
      }
      check(kind.minors(), environment);
    }
    SyncProject source = request.source();
    boolean staysInLock =
        source.basis() == SyncProject.Basis.LOCK
            && request.mode() != SyncRequest.Mode.FIX
            && source.ofRoot().sync().isEmpty()
            && kind.equals(had)
            && source.stored().options().equals(request.build().packages().options());
    SyncRequest chosen = request.with(kind, published(), !staysInLock);
    Optional<LockTargets> before = planner.files().lockOf(request.input()).readable();
    return source.basis() == SyncProject.Basis.SETTINGS || before.isEmpty()
        ? chosen
        : chosen.with(pythons.targets().exact(chosen, before.get()));
  }

  /// The kind before any option. A new lock is hermetic.
  private LockKind had() {
    LockKind locked =
        planner
            .files()
            .lockOf(request.input())
            .summary()
            .get()
            .kind()
            .orElse(new LockKind(List.of(), List.of(), true, BuildRules.NEWEST, false));
    return switch (request.source().basis()) {
      case SETTINGS -> request.build().packages().stated().orElseThrow().kind();
      case LOST -> locked.withPythons(List.of());
      case LOCK, NEW -> locked;
    };
  }

  /// Drops each name of `--only-binary` that the input lacks. In the settings, that is left to the
  /// user.
  private Set<OnlyBinary> published() {
    Config settings = request.source().settings();
    Set<OnlyBinary> stated =
        settings.tableOf(request.input()).map(SyncTable::onlyBinary).orElse(Set.of());
    Set<ProjectName> known =
        planner.files().parsed(request.input()).all().stream()
            .flatMap(line -> line.project().stream())
            .collect(Collectors.toSet());
    Set<OnlyBinary> names = new TreeSet<>(request.build().packages().onlyBinary());
    names.removeIf(name -> settings.onlyBinary().contains(name.name()) && !stated.contains(name));
    Set<OnlyBinary> all = Set.copyOf(names);
    names.removeIf(name -> name.platform().isPresent() && all.contains(OnlyBinary.of(name.name())));
    names.stream()
        .filter(name -> !known.contains(name.name()))
        .forEach(name ->
            planner
                .listener()
                .on(
                    new Event.Warning(
                        stated.contains(name)
                            ? request.input()
                                + " has no "
                                + name.name()
                                + "; take it out of only-binary in "
                                + request.source().ofRoot().file()
                            : "--only-binary "
                                + name
                                + " is dropped: "
                                + request.input()
                                + " has no such package")));
    names.removeIf(name -> !known.contains(name.name()) && !stated.contains(name));
    return names;
  }

  private void check(List<String> minors, Supplier<ProjectEnvironment> environment) {
    for (String minor : minors) {
      if (!isSupported(minor)) {
        throw AsamanException.badFile(
            request.input(),
            "needs Python " + pythons.required() + ", not " + minor,
            "run asaman sync --python "
                + minors.stream()
                    .filter(this::isSupported)
                    .reduce((one, other) -> one + " --python " + other)
                    .orElseGet(() -> ofProject(environment.get())));
      }
    }
    pythons
        .asked()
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
  }

  private String ofProject(ProjectEnvironment environment) {
    Optional<PythonRequest> named =
        Stream.concat(
                environment
                    .place()
                    .flatMap(PythonRequest::ofEnvironment)
                    .filter(_ -> request.installer() != Installer.UV)
                    .stream(),
                pythons.asked())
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
      String usual = pythons.usual().minorVersion();
      return supported.isEmpty() || supported.contains(usual) ? usual : supported.getFirst();
    } catch (AsamanException e) {
      return supported.stream().findFirst().orElseThrow(() -> e); // it need not be installed
    }
  }

  private boolean isSupported(String minor) {
    return SyncTargets.newest(minor, pythons.required()).isPresent();
  }
}
