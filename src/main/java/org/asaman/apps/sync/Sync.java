package org.asaman.apps.sync;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.store.FolderLock;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Runs the steps of `asaman sync`. Each does only what is left to do, so the next run finishes one
/// that was stopped.
public record Sync(BuildService service, Listener shown, Consumer<SyncChange> changes) {
  /// Gives the line that sums up the run.
  ///
  /// @param asked reads the lock's options, which another run may change while this one waits
  public String run(Supplier<SyncRequest> asked) throws InterruptedException {
    SyncRequest request = asked.get();
    Optional<String> known = new SyncMemory(service, request, shown, changes).find();
    if (known.isPresent()) {
      return known.get();
    }
    try (FolderLock _ =
        FolderLock.await(
            request.project(),
            () -> shown.on(new Event.Note("waiting for another run in this project")))) {
      return steps(asked.get());
    }
  }

  private String steps(SyncRequest request) throws InterruptedException {
    SyncMemory memory = new SyncMemory(service, request, shown, changes);
    memory.watchProject();
    Planner planner = service.planner(request.build(), BuildService.once(memory));
    Optional<LockTargets> before = planner.files().lockOf(request.input()).readable();
    Lazy<ProjectEnvironment> environment =
        new Lazy<>(() -> ProjectEnvironment.find(request, service.environment()));
    SyncPythons pythons = new SyncPythons(request, planner, before);
    List<LockedInterpreter> wanted = pythons.wanted(environment);
    Optional<Interpreter> installFor =
        request.install()
            ? Optional.of(pythons.toInstall(environment.get(), wanted))
            : Optional.empty();
    boolean otherSelection =
        !LockFile.choice(request.lockFile())
            .selection()
            .equals(request.build().packages().selection());

    List<SyncTarget> targets = new LockStep(service, planner, request, pythons, memory).run(wanted);
    List<SyncedWheel> wheels =
        new WheelStep(service, planner, request, pythons, memory).run(targets, before);
    String installed = "";
    if (installFor.isPresent()) {
      Set<ProjectName> deselected =
          before.filter(_ -> otherSelection).stream()
              .flatMap(lock -> lock.all().stream())
              .flatMap(lock -> lock.releases().stream())
              .map(Release::name)
              .collect(Collectors.toSet());
      InstallStep.Unchecked others =
          new InstallStep(planner, request, environment.get(), installFor.get(), memory)
              .run(targets, wheels, deselected);
      installed =
          "; checked in "
              + environment.get().folder()
              + (others.packages().isEmpty()
                  ? ""
                  : "; unchecked: " + Wording.some(others.packages(), 4))
              + (others.atStart().isEmpty()
                  ? ""
                  : " (Python starts with " + Wording.some(others.atStart(), 10) + ")");
    }
    memory.keep(summary(targets, wheels.stream().map(SyncedWheel::asKept).toList()) + installed);
    return summary(targets, wheels) + installed;
  }

  private static String summary(List<SyncTarget> targets, List<SyncedWheel> wheels) {
    String counts =
        wheels.stream()
            .collect(Collectors.groupingBy(SyncedWheel::how, TreeMap::new, Collectors.counting()))
            .entrySet()
            .stream()
            .map(one -> one.getValue() + " " + one.getKey().name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(", "));
    String published =
        wheels.stream()
            .filter(wheel -> wheel.record().isEmpty())
            .map(wheel -> wheel.name().name().value())
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    return Wording.count(wheels.size(), "wheel")
        + " for Python "
        + targets.stream().map(one -> one.lock().python()).collect(Collectors.joining(", "))
        + (counts.isEmpty() ? "" : ": " + counts)
        + (published.isEmpty() ? "" : " (as published: " + published + ")");
  }
}
