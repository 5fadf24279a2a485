package org.asaman.apps.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.git.Git;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.output.OutputFolder;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.plan.ProjectPython;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.store.Store;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.Table;

/// Brings new wheels into the output folder, and removes those that asaman wrote for an earlier
/// state of this lock.
record FolderUpdate(
    BuildService service, SyncRequest request, PresentWheels present, SyncMemory memory) {
  /// After a pull, no file of the project names the old wheels. So the cache remembers which were
  /// this lock's.
  ///
  /// @param locks as they were when the run began, and as they are now
  List<SyncedWheel> noteOutdated(
      List<SyncedWheel> wanted, ListedWheels listed, List<BuildLock> locks) {
    Digest key =
        Digest.ofUtf8(
            "wheels of a lock 1\n" + RealPath.of(request.lockFile()) + "\n" + request.wheels());
    List<String> earlier =
        service
            .store()
            .cached(key)
            .map(bytes -> new String(bytes, UTF_8))
            .orElse("")
            .lines()
            .toList();
    Set<Path> files = wanted.stream().map(this::destination).collect(Collectors.toSet());
    List<SyncedWheel> outdated =
        present.all().stream()
            .filter(wheel -> !files.contains(wheel.file()))
            .filter(wheel ->
                earlier.contains(identity(wheel))
                    || (listed.has(wheel) && WheelFolder.hasRecord(wheel.file()))
                    || locks.stream().anyMatch(lock -> pins(lock, wheel)))
            .filter(wheel -> otherUser(wheel).isEmpty())
            .toList();
    service
        .store()
        .cache(
            key,
            Stream.concat(wanted.stream(), outdated.stream())
                .map(FolderUpdate::identity)
                .collect(Collectors.joining("\n"))
                .getBytes(UTF_8));
    return outdated;
  }

  private static String identity(SyncedWheel wheel) {
    return wheel.file().getFileName() + " " + wheel.hash();
  }

  private static boolean pins(BuildLock lock, SyncedWheel wheel) {
    return wheel
        .record()
        .map(record ->
            lock.interpreter().installs(wheel.name())
                && lock.requested().stream()
                    .anyMatch(entry ->
                        entry
                            .sdist()
                            .sha256()
                            .equals(Optional.of(record.inputs().sdist().sha256()))))
        .orElseGet(() ->
            lock.published().stream()
                .anyMatch(file ->
                    wheel.file().endsWith(file.filename())
                        && file.hashes().contains(wheel.hash())));
  }

  /// Another verified file that lists the wheel, as several requirements files may share the
  /// folder.
  private Optional<Path> otherUser(SyncedWheel wheel) {
    Stream<Path> below =
        Stream.of(
                request.wheels().toAbsolutePath().resolveSibling(""),
                request.project().toAbsolutePath().resolveSibling(""))
            .filter(
                folder -> folder.startsWith(request.wheels().toAbsolutePath().resolveSibling("")))
            .distinct()
            .flatMap(folder -> Stream.ofNullable(folder.toFile().listFiles(File::isDirectory)))
            .flatMap(Stream::of)
            .map(File::toPath);
    return Stream.concat(
            Stream.of(
                request.project(),
                request.project().resolve("requirements"),
                request.wheels().resolveSibling("")),
            below.filter(Files::isReadable))
        .flatMap(folder -> ProjectFiles.matching(folder, "verified-*.txt").stream())
        .filter(file ->
            !RealPath.of(file).equals(RealPath.of(request.verifiedFile()))
                && ProjectFiles.start(file, (int) Table.LOCK_LIMIT).contains(wheel.digest().hash()))
        .findFirst();
  }

  private Path destination(SyncedWheel wheel) {
    return request.wheels().resolve(wheel.name().fileName());
  }

  /// With `--locked` it first makes sure that no committed file is replaced or `outdated`.
  void place(List<SyncedWheel> wanted, List<SyncedWheel> outdated) {
    List<SyncedWheel> fresh =
        wanted.stream().filter(wheel -> wheel.how() != SyncedWheel.How.KEPT).toList();
    List<Path> changed = new ArrayList<>(outdated.stream().map(SyncedWheel::file).toList());
    for (SyncedWheel wheel : fresh) {
      present
          .of(wheel.name().release())
          .filter(
              old -> old.file().equals(destination(wheel)) && !old.digest().equals(wheel.digest()))
          .forEach(old -> {
            changed.add(old.file());
            warnOfReplacing(old, wheel);
          });
      if (WheelFolder.hasRecord(destination(wheel)) && !hasItsRecord(wheel)) {
        changed.add(WheelFolder.record(destination(wheel)));
      }
    }
    List<String> committed = request.locked() ? committed(changed) : List.of();
    if (!committed.isEmpty()) {
      throw SyncRequest.wouldChange(request.wheels(), committed);
    }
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
    memory.watch(request.wheels());
  }

  private void warnOfReplacing(SyncedWheel old, SyncedWheel wheel) {
    if (old.inputs().equals(wheel.inputs())
        || (old.record().isEmpty() && WheelFolder.hasRecord(old.file()))) {
      String what = old.file() + " is not the wheel that its inputs give";
      if (request.locked()) {
        throw SyncRequest.wouldChange(request.wheels(), List.of(what));
      }
      memory.on(new Event.Warning(what + ", and is replaced; find out who changed it"));
    } else if (old.record().isEmpty()) {
      memory.on(new Event.Note("your own wheel replaces " + old.file()));
    }
    otherUser(old)
        .ifPresent(file ->
            memory.on(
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

  private List<String> committed(List<Path> files) {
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
        .map(file -> file + " would change")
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
      memory.report(new SyncChange.Removed(wheel.file()));
    }
    if (!outdated.isEmpty()) {
      memory.watch(request.wheels());
    }
  }

  /// Nothing shows that these were this lock's, so they stay. An installer could still prefer one.
  void nameOthers(List<SyncedWheel> wanted) {
    Set<Path> files = wanted.stream().map(this::destination).collect(Collectors.toSet());
    Set<ProjectName> names =
        wanted.stream().map(wheel -> wheel.name().name()).collect(Collectors.toSet());
    List<String> others =
        present.all().stream()
            .filter(wheel ->
                !files.contains(wheel.file())
                    && Files.exists(wheel.file())
                    && names.contains(wheel.name().name())
                    && otherUser(wheel).isEmpty())
            .map(wheel -> wheel.name().fileName())
            .toList();
    if (!others.isEmpty()) {
      memory.on(
          new Event.Warning(
              request.wheels()
                  + " also has "
                  + Wording.some(others, 3)
                  + ", which "
                  + request.verifiedFile()
                  + " does not list; delete what you no longer need"));
    }
  }
}
