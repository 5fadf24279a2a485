package org.asaman.proof.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.engine.buildenv.resolver.BestWheelSelector;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.SdistCandidate;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;

/// The wheels and sdists of one release, from which `asaman diff` chooses the one to compare. If
/// the project has locked the release, only the locked files can be chosen.
public final class ReleaseFiles {
  private final Release release;
  private final Optional<LockedReleaseFinder.LockedRelease> lock;
  private final PublishedDistributionFetcher fetcher;
  private final BestWheelSelector wheelSelector;

  /// The files in order of preference: installable wheels, other wheels, and sdists.
  private final List<DistributionFile> files = new ArrayList<>();

  public ReleaseFiles(
      Release release,
      Optional<LockedReleaseFinder.LockedRelease> lock,
      PublishedDistributionFetcher fetcher,
      BestWheelSelector wheelSelector) {
    this.release = release;
    this.lock = lock;
    this.fetcher = fetcher;
    this.wheelSelector = wheelSelector;
    List<DistributionFile> remainingFiles = new ArrayList<>(listFiles());
    remainingFiles.sort(
        Comparator.comparingInt((DistributionFile file) ->
                SdistCandidate.of(file, release.name()).map(SdistCandidate::formatRank).orElse(-1))
            .thenComparing(DistributionFile::filename));
    for (Optional<DistributionFile> wheel = findBestWheel(remainingFiles);
        wheel.isPresent();
        wheel = findBestWheel(remainingFiles)) {
      files.add(wheel.get());
      remainingFiles.remove(wheel.get());
    }
    files.addAll(remainingFiles);
  }

  /// Lists the files that the lock names, or else those of the index that may have a locked hash.
  private List<DistributionFile> listFiles() {
    List<DistributionFile> indexFiles = fetcher.index().listFilesFromAllIndexes(release.name());
    List<LockedFile> lockedFiles =
        lock.stream()
            .flatMap(locked -> locked.files().stream())
            .filter(file -> DistributionFile.isValidFileName(file.name()))
            .toList();
    return (lockedFiles.isEmpty()
            ? indexFiles.stream().filter(file -> file.mayHaveAnyHash(lockedHashes()))
            : lockedFiles.stream().map(file -> locate(file, indexFiles)))
        .filter(file ->
            file.version(release.name())
                .filter(version -> new Release(release.name(), version).isBuildOf(release))
                .isPresent())
        .distinct()
        .toList();
  }

  /// Returns a locked file with its URL. A file that the index no longer lists stays a candidate,
  /// because the cache may have it, and because its deletion must not change the choice.
  private static DistributionFile locate(LockedFile lockedFile, List<DistributionFile> indexFiles) {
    List<Hash> hashes = List.of(lockedFile.hash());
    return new DistributionFile(
        lockedFile.name(),
        indexFiles.stream()
            .filter(
                file -> file.filename().equals(lockedFile.name()) && file.mayHaveAnyHash(hashes))
            .map(DistributionFile::url)
            .findFirst()
            .orElseGet(() -> PackageIndexClient.sanitizeUntrustedUrl(Optional.empty())),
        hashes);
  }

  private Optional<DistributionFile> findBestWheel(List<DistributionFile> candidates) {
    // The wheels may have a local version, such as `1.0+cpu` for `demo==1.0`.
    return candidates.stream()
        .filter(wheelSelector::isCompatible)
        .map(wheel -> WheelName.parse(wheel.filename()).release())
        .max(Comparator.naturalOrder())
        .flatMap(wheelRelease -> wheelSelector.select(wheelRelease, candidates));
  }

  private List<Hash> lockedHashes() {
    return lock.map(LockedReleaseFinder.LockedRelease::hashes).orElse(List.of());
  }

  public Release release() {
    return release;
  }

  /// Returns the lock that names the files, such as `uv.lock`.
  public Optional<String> lockLocation() {
    return lock.map(LockedReleaseFinder.LockedRelease::location);
  }

  public int count() {
    return files.size();
  }

  /// Returns the wheel that an installer would take here.
  public Optional<DistributionFile> findInstallableWheel() {
    return findFirst(wheelSelector::isCompatible);
  }

  /// Chooses the file that is best compared with one of `older`. That is the installable wheel,
  /// another wheel or the sdist, but the sdist if `older` has no wheel.
  public DistributionFile chooseToCompareWith(ReleaseFiles older) {
    return older.findFirst(DistributionFile::isWheel).isEmpty()
        ? chooseSdistOrAny()
        : findInstallableWheel()
            .or(() ->
                findFirst(file ->
                    older.files.stream().anyMatch(old -> hasSameTags(old, file.filename()))))
            .orElseGet(this::chooseAny);
  }

  /// Chooses the file that `newFile` replaces: the installable wheel for an installable wheel.
  public DistributionFile chooseReplacedBy(DistributionFile newFile) {
    return findInstallableWheel()
        .filter(_ -> wheelSelector.isCompatible(newFile))
        .orElseGet(() -> chooseLike(newFile.filename()));
  }

  /// Chooses a file of the same kind as `filename`, and if possible a wheel with the same tags.
  public DistributionFile chooseLike(String filename) {
    return filename.endsWith(".whl")
        ? findFirst(file -> hasSameTags(file, filename)).orElseGet(this::chooseAny)
        : chooseSdistOrAny();
  }

  /// If the lock has only an sdist but the index has a wheel, returns the index's files. Otherwise
  /// returns this object.
  public ReleaseFiles orUnlockedWheels() {
    if (lock.isEmpty() || findFirst(DistributionFile::isWheel).isPresent()) {
      return this;
    }
    ReleaseFiles unlocked = new ReleaseFiles(release, Optional.empty(), fetcher, wheelSelector);
    return unlocked.findFirst(DistributionFile::isWheel).isPresent() ? unlocked : this;
  }

  private DistributionFile chooseSdistOrAny() {
    return findFirst(file -> !file.isWheel()).orElseGet(this::chooseAny);
  }

  private DistributionFile chooseAny() {
    return findFirst(_ -> true).orElseThrow(() -> notFound(release.displayName()));
  }

  private static boolean hasSameTags(DistributionFile file, String otherFilename) {
    return WheelName.tryParse(file.filename())
        .flatMap(name ->
            WheelName.tryParse(otherFilename).filter(other -> other.tags().equals(name.tags())))
        .isPresent();
  }

  private Optional<DistributionFile> findFirst(Predicate<DistributionFile> condition) {
    // A file must be downloaded if the index lists no hash that can be compared with the lock.
    return files.stream()
        .filter(condition)
        .filter(file ->
            file.hasAnyHash(lockedHashes())
                || FileHasher.matchesAny(fetcher.store().verifiedPath(fetch(file)), lockedHashes()))
        .findFirst();
  }

  /// Downloads a file, checks its hashes, and returns a temporary copy under its own name.
  public Path download(DistributionFile file) {
    return fetcher.store().materializeTempFile(fetch(file), file.filename());
  }

  private Digest fetch(DistributionFile file) {
    if (file.url().equals(PackageIndexClient.sanitizeUntrustedUrl(Optional.empty()))) {
      return file.sha256()
          .flatMap(fetcher.store()::findBySha256)
          .orElseThrow(() -> notFound(file.filename()));
    }
    return fetcher.download(release.name(), file);
  }

  private AsamanException notFound(String subject) {
    fetcher.index().requireNotQuarantined(release.name());
    return AsamanException.notFound(
        subject + lockLocation().map(location -> " with a hash from " + location).orElse(""),
        fetcher.index().describeLocations(),
        Hint.of("check the name and the version, or pass another index with `--index-url`"),
        Hint.of("if the release was deleted, pass the path of a copy of its wheel"));
  }
}
