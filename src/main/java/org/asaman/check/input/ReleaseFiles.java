package org.asaman.check.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.BestWheelSelector;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.SdistCandidate;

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

  /// Returns the release's files as listed in the lock. If the lock has no file names, returns the
  /// files on the index that could match a locked hash.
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

  /// Looks up the URL of a locked file. If the index does not list the file, uses a placeholder URL
  /// instead of dropping it: the file may be cached, and deleting it from the index must not change
  /// which file is compared.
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

  /// Returns the location of the lock that pins this release, such as `uv.lock`.
  public Optional<String> lockLocation() {
    return lock.map(LockedReleaseFinder.LockedRelease::location);
  }

  public int count() {
    return files.size();
  }

  /// Returns the wheel that an installer would pick on this machine.
  public Optional<DistributionFile> findInstallableWheel() {
    return findFirst(wheelSelector::isCompatible);
  }

  /// Chooses the file to compare with the `older` release. Prefers the wheel for this machine, then
  /// a wheel whose tags `older` also has. If `older` has no wheels, prefers the sdist.
  public DistributionFile chooseToCompareWith(ReleaseFiles older) {
    return older.findFirst(DistributionFile::isWheel).isEmpty()
        ? chooseSdistOrAny()
        : findInstallableWheel()
            .or(() ->
                findFirst(file ->
                    older.files.stream().anyMatch(old -> hasSameTags(old, file.filename()))))
            .orElseGet(this::chooseAny);
  }

  /// Chooses this release's counterpart of `newFile`. If `newFile` is installable on this machine,
  /// prefers the wheel that an installer would pick here. Otherwise see [#chooseLike].
  public DistributionFile chooseReplacedBy(DistributionFile newFile) {
    return findInstallableWheel()
        .filter(_ -> wheelSelector.isCompatible(newFile))
        .orElseGet(() -> chooseLike(newFile.filename()));
  }

  /// Chooses a wheel if `filename` is a wheel, preferably with the same tags. Otherwise prefers the
  /// sdist.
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
    // If the index lists no hash with the lock's algorithm, download the file to hash it.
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
