package org.asaman.sync.write;

import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.build.plan.OutputAsInputGuard;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectGit;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.verifiedfile.OutputFormat;

/// Decides which wheels in the output folder asaman itself wrote. A sync deletes or replaces no
/// others.
public final class WheelOwnership {
  private final SyncProject project;
  private final SyncRequest request;
  private final VerifiedFileIndex listed;
  private final List<BuildLock> locks;
  private final Supplier<Map<String, List<DistributionFile>>> publishedByName =
      new Lazy<>(this::groupPublishedWheels);
  private final OutputAsInputGuard folder;
  private final DiskCacheStore store;
  private final ProjectGit git;
  private final Map<String, Boolean> inHistory = new HashMap<>();
  private final Digest key;

  /// The wheels that earlier syncs wrote, as a `git pull` can drop them from the verified file.
  private final Set<String> remembered;

  public WheelOwnership(SyncProject project, SharedBuildResources host) {
    this.project = project;
    this.request = project.request();
    this.listed = project.listed();
    this.locks =
        Stream.concat(
                project.committedTargets(),
                project.targets().stream()
                    .flatMap(target -> target.status().stream())
                    .map(BuildLockStalenessReport::lock))
            .toList();
    this.folder = new OutputAsInputGuard(request.output(), project.buildableLines());
    this.store = host.store();
    this.git = new ProjectGit(request.root(), host.environment());
    this.key =
        Digest.ofUtf8(
            "wheels of a lock 2\n"
                + PathCanonicalizer.resolveParent(request.lockFile())
                + "\n"
                + PathCanonicalizer.resolveParent(request.output()));
    this.remembered = store.findText(key).orElse("").lines().collect(Collectors.toSet());
  }

  /// Returns the wheels that asaman wrote, and that no requirements file needs any more.
  public List<WheelFile> outdated(SyncPlan plan) {
    Set<String> wanted =
        plan.files().stream().map(wheel -> wheel.fileName()).collect(Collectors.toSet());
    return project.allWheels().stream()
        .filter(wheel ->
            !wanted.contains(wheel.fileName())
                && isOurs(wheel)
                && otherVerifiedFile(wheel).isEmpty())
        .toList();
  }

  /// Whether a new wheel may overwrite `old`. It may if asaman wrote `old`, or if `old` is the
  /// published wheel of a package that is now built from source.
  boolean mayReplace(WheelFile old, PlannedWheel planned) {
    boolean changed =
        old.record().isPresent() && old.inputs().equals(planned.chosenWheel().inputs());
    return !isForeign(old, planned)
        && (listed.has(old)
            || remembered.contains(identity(old))
            || (!changed && otherVerifiedFile(old).isEmpty()));
  }

  /// Returns true if `old` is neither a wheel that asaman wrote nor the package's published wheel.
  boolean isForeign(WheelFile old, PlannedWheel planned) {
    boolean published =
        old.record().isEmpty()
            && !isSupplied(old)
            && FileHasher.matchesAny(old.file(), planned.line().wheelHashes())
            && planned.entry().filter(entry -> !folder.contains(entry.sdist().url())).isPresent();
    return !published && !isOurs(old);
  }

  /// Stores in the cache which wheels asaman wrote. Leaves out wheels that were copied from a local
  /// file, because the original may be gone by the next run. The wheels of earlier syncs stay
  /// listed while they are in the wheel directory.
  void remember(Stream<WheelFile> wheels) {
    Stream<WheelFile> earlier =
        project.allWheels().stream().filter(old -> remembered.contains(identity(old)));
    save(
        Stream.concat(wheels, earlier)
            .filter(wheel ->
                wheel.isOwn()
                    || hasWheelComment(wheel)
                    || remembered.contains(identity(wheel))
                    || isDownload(wheel))
            .map(WheelOwnership::identity));
  }

  /// Stores in the cache which wheels in the folder are published ones. Only the build lock shows
  /// that they were downloaded, so call this before that lock is replaced.
  void rememberDownloads() {
    Stream<String> downloads =
        project.allWheels().stream().filter(this::isDownload).map(WheelOwnership::identity);
    save(Stream.concat(remembered.stream(), downloads));
  }

  private void save(Stream<String> identities) {
    store.putValue(key, identities.distinct().collect(Collectors.joining("\n")));
  }

  private boolean isDownload(WheelFile wheel) {
    return origins(wheel).anyMatch(url -> PackageIndexOptions.localPath(url).isEmpty());
  }

  /// Whether an earlier sync wrote, or was about to write, the wheel that a record describes.
  boolean wroteWheelOf(BuildRecord record) {
    return remembered.contains(identity(record.wheel().filename(), record.wheel().sha256()));
  }

  /// Whether an earlier sync wrote this exact file, according to the cache, the verified file or
  /// its history.
  public boolean wrote(WheelFile wheel) {
    return remembered.contains(identity(wheel))
        || hasWheelComment(wheel)
        || (!listed.has(wheel)
            && inHistory.computeIfAbsent(identity(wheel), _ -> isOfAnotherCommit(wheel)));
  }

  /// Whether a commit lists this wheel as built or downloaded. One that the user supplied does not
  /// count, as it may be the only copy.
  private boolean isOfAnotherCommit(WheelFile wheel) {
    String name = wheel.fileName().replaceAll("[^\\w-]", ".");
    return git.hasEverMatched(request.verifiedFile(), wheel.digest().hash())
        && (git.hasEverMatched(request.verifiedFile(), "# wheel: " + name)
            || git.hasEverMatched(request.lockFile(), "https?://.*/" + name));
  }

  /// Whether the verified file lists this wheel as one that asaman built.
  boolean hasWheelComment(WheelFile wheel) {
    return listed.has(wheel) && listed.hasName(wheel);
  }

  private boolean isOurs(WheelFile wheel) {
    if (isSupplied(wheel)) {
      return false;
    }
    if (wrote(wheel)) {
      return true;
    }
    if (wheel.record().isEmpty()) {
      return origins(wheel)
          .anyMatch(url ->
              PackageIndexOptions.localPath(url)
                  .map(file ->
                      Files.isRegularFile(file)
                          && !folder.contains(file)
                          && FileHasher.matchesAny(file, List.of(wheel.hash())))
                  .orElse(true));
    }
    // If the verified file has another hash for the same build inputs, somebody edited this wheel.
    Optional<String> sdist = wheel.record().map(record -> record.inputs().sdist().sha256());
    return listed.has(wheel)
        || (!listed.inputsOf(wheel.release()).contains(wheel.inputs().orElseThrow())
            && locks.stream()
                .anyMatch(lock ->
                    lock.interpreter().canInstall(wheel.name())
                        && lock.requestedPackages().stream()
                            .anyMatch(entry ->
                                entry.sdist().sha256().equals(sdist)
                                    && wheel.release().isBuildOf(entry.release()))));
  }

  /// Whether the application's lock lists this file as a local path dependency.
  private boolean isSupplied(WheelFile wheel) {
    return folder.lines().stream()
        .anyMatch(line ->
            line.project().equals(Optional.of(wheel.name().name()))
                && folder.isSourceOf(line)
                && line.target()
                    .fileName()
                    .map(wheel.fileName()::equals)
                    .orElse(wheel.record().isEmpty()));
  }

  /// Returns the URLs or paths that a published wheel was downloaded from, according to the locks.
  private Stream<URI> origins(WheelFile wheel) {
    return publishedByName.get().getOrDefault(wheel.fileName(), List.of()).stream()
        .filter(file -> file.hashes().contains(wheel.hash()))
        .map(DistributionFile::url);
  }

  private static String identity(WheelFile wheel) {
    return identity(wheel.fileName(), wheel.digest().hash());
  }

  private static String identity(String fileName, String sha256) {
    return fileName + " sha256:" + sha256;
  }

  /// Finds another verified file that lists the wheel, as requirements files may share a folder.
  Optional<Path> otherVerifiedFile(WheelFile wheel) {
    Path outputParent = request.output().toAbsolutePath().resolveSibling("");
    Stream<Path> below =
        Stream.of(outputParent, request.root().toAbsolutePath().resolveSibling(""))
            .filter(parent -> parent.startsWith(outputParent))
            .distinct()
            .flatMap(parent -> Stream.ofNullable(parent.toFile().listFiles(File::isDirectory)))
            .flatMap(Stream::of)
            .map(File::toPath);
    return Stream.of(
            Stream.of(
                request.root(),
                request.root().resolve("requirements"),
                request.output().resolveSibling("")),
            request.layout().rootSettings().syncConfigs().stream()
                .map(table -> table.input().resolveSibling("")),
            below.filter(Files::isReadable))
        .flatMap(folders -> folders)
        .flatMap(parent -> ProjectDependencyFiles.glob(parent, "verified-*.txt").stream())
        .filter(file ->
            Stream.concat(
                        Stream.of(request.verifiedFile()),
                        OutputFormat.productionFileOf(request.input()).stream())
                    .noneMatch(own -> PathCanonicalizer.of(file).equals(PathCanonicalizer.of(own)))
                && ProjectDependencyFiles.readText(file).contains(wheel.digest().hash()))
        .findFirst();
  }

  private Map<String, List<DistributionFile>> groupPublishedWheels() {
    return locks.stream()
        .flatMap(lock -> lock.publishedWheels().stream())
        .collect(Collectors.groupingBy(DistributionFile::filename));
  }
}
