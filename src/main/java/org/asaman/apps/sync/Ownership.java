package org.asaman.apps.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.Hashes;
import org.asaman.engine.index.IndexOptions;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.plan.OutputInputs;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.Table;

/// Knows which wheels of the output folder asaman wrote for this input, and can bring back. It
/// deletes or replaces no others.
final class Ownership {
  private final SyncRequest request;
  private final ListedWheels listed;
  private final List<BuildLock> locks;
  private final OutputInputs inputs;
  private final Store store;
  private final Digest key;

  /// After a pull, no file of the project names the old wheels. So the cache remembers them.
  private final Set<String> earlier;

  /// @param locks as they were when the run began, and as they are now
  /// @param lines of all groups and extras
  Ownership(
      SyncRequest request,
      ListedWheels listed,
      List<BuildLock> locks,
      List<RequirementLine> lines,
      Store store) {
    this.request = request;
    this.listed = listed;
    this.locks = locks;
    this.inputs = new OutputInputs(request.wheels(), lines);
    this.store = store;
    this.key =
        Digest.ofUtf8(
            "wheels of a lock 2\n"
                + RealPath.ofEntry(request.lockFile())
                + "\n"
                + RealPath.ofEntry(request.wheels()));
    this.earlier =
        store.cached(key).stream()
            .flatMap(bytes -> new String(bytes, UTF_8).lines())
            .collect(Collectors.toSet());
  }

  /// The wheels to remove.
  List<SyncedWheel> outdated(SyncPlan plan, PresentWheels present) {
    Set<String> wanted =
        plan.files().stream().map(wheel -> wheel.name().fileName()).collect(Collectors.toSet());
    return present.all().stream()
        .filter(wheel ->
            !wanted.contains(wheel.name().fileName())
                && isOurs(wheel)
                && otherUser(wheel).isEmpty())
        .toList();
  }

  /// The index can also bring back the published wheel of a package that is now built.
  boolean mayReplace(SyncedWheel old, PlannedWheel planned) {
    boolean published =
        old.record().isEmpty()
            && !isSupplied(old)
            && Hashes.hasAny(old.file(), planned.line().wheelHashes())
            && planned.entry().filter(entry -> !inputs.holds(entry.sdist().url())).isPresent();
    boolean changed =
        old.record().isPresent() && old.inputs().equals(planned.wheel().orElseThrow().inputs());
    return (published || isOurs(old))
        && (listed.has(old)
            || earlier.contains(identity(old))
            || (!changed && otherUser(old).isEmpty()));
  }

  /// A file on this machine may be gone by the next run, so a copy of one is not remembered.
  void remember(Stream<SyncedWheel> wheels) {
    store.cache(
        key,
        wheels
            .filter(wheel ->
                wheel.isOwn()
                    || listed.describes(wheel)
                    || earlier.contains(identity(wheel))
                    || origins(wheel).anyMatch(url -> IndexOptions.path(url).isEmpty()))
            .map(Ownership::identity)
            .collect(Collectors.joining("\n"))
            .getBytes(UTF_8));
  }

  /// Whether an earlier run put this very file there, or the verified file notes it.
  boolean wrote(SyncedWheel wheel) {
    return earlier.contains(identity(wheel)) || listed.describes(wheel);
  }

  private boolean isOurs(SyncedWheel wheel) {
    if (isSupplied(wheel)) {
      return false;
    }
    if (wrote(wheel)) {
      return true;
    }
    if (wheel.record().isEmpty()) {
      return origins(wheel)
          .anyMatch(url ->
              IndexOptions.path(url)
                  .map(file ->
                      Files.isRegularFile(file)
                          && !inputs.holds(file)
                          && Hashes.hasAny(file, List.of(wheel.hash())))
                  .orElse(true));
    }
    // If the verified file has another hash for the same inputs, no build gives this wheel.
    Optional<String> sdist = wheel.record().map(record -> record.inputs().sdist().sha256());
    return listed.has(wheel)
        || (!listed.inputsOf(wheel).contains(wheel.inputs().orElseThrow())
            && locks.stream()
                .anyMatch(lock ->
                    lock.interpreter().installs(wheel.name())
                        && lock.requested().stream()
                            .anyMatch(entry ->
                                entry.sdist().sha256().equals(sdist)
                                    && wheel.name().release().isBuildOf(entry.release()))));
  }

  /// Whether the application's lock takes this very file from the folder.
  private boolean isSupplied(SyncedWheel wheel) {
    return inputs.lines().stream()
        .anyMatch(line ->
            line.project().equals(Optional.of(wheel.name().name()))
                && inputs.supplies(line)
                && line.target()
                    .fileName()
                    .map(wheel.name().fileName()::equals)
                    .orElse(wheel.record().isEmpty()));
  }

  /// Where the locks got a published wheel.
  private Stream<URI> origins(SyncedWheel wheel) {
    return locks.stream()
        .flatMap(lock -> lock.published().stream())
        .filter(
            file -> wheel.file().endsWith(file.filename()) && file.hashes().contains(wheel.hash()))
        .map(DistributionFile::url);
  }

  private static String identity(SyncedWheel wheel) {
    return wheel.file().getFileName() + " " + wheel.hash();
  }

  /// Another verified file that lists the wheel, as several requirements files may share the
  /// folder.
  Optional<Path> otherUser(SyncedWheel wheel) {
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
    return Stream.of(
            Stream.of(
                request.project(),
                request.project().resolve("requirements"),
                request.wheels().resolveSibling("")),
            request.source().ofRoot().sync().stream()
                .map(table -> table.input().resolveSibling("")),
            below.filter(Files::isReadable))
        .flatMap(folders -> folders)
        .flatMap(folder -> ProjectFiles.matching(folder, "verified-*.txt").stream())
        .filter(file ->
            !RealPath.of(file).equals(RealPath.of(request.verifiedFile()))
                && ProjectFiles.start(file, (int) Table.LOCK_LIMIT).contains(wheel.digest().hash()))
        .findFirst();
  }
}
