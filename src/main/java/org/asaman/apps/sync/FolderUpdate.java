package org.asaman.apps.sync;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.event.Event;
import org.asaman.engine.git.Git;
import org.asaman.engine.output.OutputFolder;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.plan.OutputInputs;
import org.asaman.engine.plan.ProjectPython;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.store.HostFiles;
import org.asaman.engine.store.Store;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.Table;

/// Brings new wheels into the output folder, and removes those that asaman wrote for an earlier
/// state of this lock.
record FolderUpdate(
    BuildService service,
    SyncRequest request,
    PresentWheels present,
    Ownership owner,
    SyncLog log) {

  private Path destination(SyncedWheel wheel) {
    return request.wheels().resolve(wheel.name().fileName());
  }

  /// With `--locked` it first makes sure that no committed file is replaced or `outdated`.
  void place(SyncPlan plan, List<SyncedWheel> outdated) {
    AsamanException.throwIfAny(
        plan.wheels().stream().flatMap(wheel -> obstacle(wheel).stream()).distinct().toList());
    List<SyncedWheel> fresh =
        plan.files().stream().filter(wheel -> wheel.how() != SyncedWheel.How.KEPT).toList();
    Set<Path> withOwnTools =
        plan.wheels().stream()
            .filter(PlannedWheel::usesOwnTool)
            .map(one -> one.wheel().orElseThrow().file())
            .collect(Collectors.toSet());
    List<Path> changed = new ArrayList<>(outdated.stream().map(SyncedWheel::file).toList());
    for (SyncedWheel wheel : fresh) {
      present
          .of(wheel.name().release())
          .filter(
              old -> old.file().equals(destination(wheel)) && !old.digest().equals(wheel.digest()))
          .forEach(old -> {
            changed.add(old.file());
            if (!withOwnTools.contains(wheel.file())) {
              warnOfReplacing(old, wheel);
            }
          });
      if (WheelFolder.hasRecord(destination(wheel)) && !hasItsRecord(wheel)) {
        changed.add(WheelFolder.record(destination(wheel)));
      }
    }
    List<Path> committed = request.locked() ? committed(changed) : List.of();
    if (!committed.isEmpty()) {
      throw SyncRequest.wouldChange(
          request.wheels(), committed.stream().map(file -> file + " would change").toList());
    }
    keepCopies(present.all().stream().filter(old -> changed.contains(old.file())).toList());
    if (fresh.isEmpty()) {
      return;
    }
    Store store = service.store();
    OutputFolder folder = new OutputFolder(request.wheels(), store);
    for (SyncedWheel wheel : fresh) {
      String name = wheel.name().fileName();
      Path _ =
          wheel.record().isEmpty()
              ? folder.placeWithoutRecord(name, wheel.digest())
              : hasItsRecord(wheel)
                  ? folder.place(name, wheel.digest())
                  : folder.place(name, wheel.digest(), store.put(wheel.record().get().toBytes()));
    }
    log.memory().wrote(request.wheels());
  }

  /// Only its record says that a wheel can be built again. So one that neither the cache nor git
  /// has is saved first.
  private void keepCopies(List<SyncedWheel> going) {
    Store store = service.store();
    List<Path> files =
        new ArrayList<>(
            going.stream()
                .filter(old -> old.record().isPresent() && !store.has(old.digest()))
                .map(SyncedWheel::file)
                .toList());
    files.removeAll(committed(files));
    files.forEach(file ->
        log.on(
            new Event.Note(
                "saved a copy of "
                    + file
                    + " as "
                    + store.path(HostFiles.put(RealPath.of(file), store)))));
  }

  /// A file of somebody else that has the name of a new wheel.
  private Optional<Problem> obstacle(PlannedWheel planned) {
    SyncedWheel wheel = planned.wheel().orElseThrow();
    Path place = destination(wheel);
    boolean free =
        Files.notExists(place, LinkOption.NOFOLLOW_LINKS)
            || present
                .of(wheel.name().release())
                .anyMatch(old ->
                    old.file().equals(place)
                        && (old.digest().equals(wheel.digest()) || owner.mayReplace(old, planned)));
    return free
        ? Optional.empty()
        : Optional.of(
            new Problem.BadWheel(
                place.toString(),
                "",
                "is not the wheel that asaman makes for "
                    + request.input()
                    + present
                        .of(wheel.name().release())
                        .filter(old -> old.file().equals(place))
                        .flatMap(old -> owner.otherUser(old).stream())
                        .findFirst()
                        .map(file ->
                            ", and "
                                + file
                                + " lists it; make the same choices for both, or give each its own --output")
                        .orElse(
                            ", and may be the only copy; find out who wrote it, then move or delete it")));
  }

  private void warnOfReplacing(SyncedWheel old, SyncedWheel wheel) {
    if ((old.inputs().equals(wheel.inputs()) && (old.isOwn() || !owner.wrote(old)))
        || (old.record().isEmpty() && WheelFolder.hasRecord(old.file()))) {
      String what = old.file() + " is not the wheel that its inputs give";
      if (request.locked()) {
        throw SyncRequest.wouldChange(request.wheels(), List.of(what));
      }
      log.on(new Event.Warning(what + ", and is replaced; find out who changed it"));
    } else if (old.record().isEmpty() && wheel.record().isPresent()) {
      log.on(new Event.Note("your own wheel replaces " + old.file()));
    }
    owner
        .otherUser(old)
        .ifPresent(file ->
            log.on(
                new Event.Warning(
                    old.file()
                        + " is replaced, though "
                        + file
                        + " lists it; give each lock its own --output")));
  }

  /// The record of another machine stays, if it differs only in how the build ran there.
  private boolean hasItsRecord(SyncedWheel wheel) {
    try {
      BuildRecord there = BuildRecord.read(WheelFolder.record(destination(wheel)));
      return wheel
          .record()
          .filter(own -> own.wheel().equals(there.wheel()) && own.inputs().equals(there.inputs()))
          .isPresent();
    } catch (AsamanException _) {
      return false;
    }
  }

  private List<Path> committed(List<Path> files) {
    if (files.isEmpty()
        || ProjectPython.projectFolders(files.getFirst()).stream()
            .noneMatch(folder -> Files.exists(folder.resolve(".git")))) {
      return List.of();
    }
    List<String> tracked =
        List.of(
            new Git(
                    request.wheels().toAbsolutePath(),
                    service.environment(),
                    Duration.ofMinutes(1),
                    Table.LOCK_LIMIT)
                .text("ls-files", "-z")
                .split("\0"));
    return files.stream()
        .filter(file -> tracked.contains(String.valueOf(file.getFileName())))
        .toList();
  }

  /// The record goes first: the next run finds what is left by the wheel.
  void remove(List<SyncedWheel> outdated) {
    for (SyncedWheel wheel : outdated) {
      try {
        Files.deleteIfExists(WheelFolder.record(wheel.file()));
        Files.deleteIfExists(wheel.file());
      } catch (IOException e) {
        throw AsamanException.badFile(wheel.file(), "cannot be removed", e, "delete it");
      }
      log.report(new SyncChange.Removed(wheel.file()));
    }
    if (!outdated.isEmpty()) {
      log.memory().wrote(request.wheels());
    }
  }

  /// Nothing shows that these were this lock's, so they stay. An installer could still take one.
  void nameOthers(List<SyncedWheel> wanted, List<RequirementLine> lines) {
    Set<String> names =
        wanted.stream()
            .map(wheel -> wheel.name().fileName())
            .collect(Collectors.toCollection(HashSet::new));
    present.all().stream()
        .filter(
            wheel -> !names.contains(wheel.name().fileName()) && owner.otherUser(wheel).isPresent())
        .toList()
        .forEach(wheel -> names.add(wheel.name().fileName()));
    List<Path> others = StrayFiles.in(new OutputInputs(request.wheels(), lines), names);
    if (!others.isEmpty()) {
      log.on(StrayFiles.warning(others));
    }
  }
}
