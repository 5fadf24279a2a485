package org.asaman.check.update;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.repository.DeclaredSourceRepository;
import org.asaman.check.repository.ReleaseBaseline;
import org.asaman.check.repository.RepositoryClaims;
import org.asaman.check.tripwire.Tripwire;
import org.asaman.check.update.PackageHistory.Replaced;
import org.asaman.check.update.PackageHistory.RepositoryEvidence;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.git.GitRemote;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.sdist.SdistReader;
import org.asaman.host.sdist.SourceTree;

/// The release that an update is compared with. Most updates match their commit, so this release's
/// sdist, wheel and commit are loaded only on demand. This class is not thread-safe.
final class PreviousRelease {
  private final PackageUpdate update;
  private final UpdateCheck.Resources resources;
  private final Optional<Replaced> replaced;
  private final Supplier<Optional<CommitComparison>> comparison =
      Lazy.ofInterruptible(this::loadComparison);
  private final Supplier<Optional<SdistOrWheelWithGitBlobIds>> wheel =
      Lazy.ofInterruptible(this::loadWheel);

  private final Supplier<Optional<RepositoryClaims>> repositories =
      new Lazy<>(this::loadRepositories);
  private final Supplier<RepositoryClaims> sourceClaims = new Lazy<>(this::loadSourceClaims);
  private final Supplier<List<DistributionFile>> files = new Lazy<>(this::listFiles);
  private final Supplier<Optional<FileTree>> filesWithoutBuild =
      new Lazy<>(this::loadFilesWithoutBuild);
  private final Supplier<SourceTree> sourceTree = new Lazy<>(this::loadSourceTree);
  private final Map<Boolean, Optional<ReleaseSource>> sources = new HashMap<>();
  private final Map<Boolean, Boolean> hadMachineCode = new HashMap<>();
  private final ReleaseArchives archives;

  PreviousRelease(PackageUpdate update, ReleaseArchives archives) {
    this(update, archives, update.history().replaced(), update.release());
  }

  /// @param locked the project's release. Without one, a release before `successor` is picked
  private PreviousRelease(
      PackageUpdate update,
      ReleaseArchives archives,
      Optional<Replaced> locked,
      Release successor) {
    this.update = update;
    this.archives = archives;
    this.resources = archives.resources();
    this.replaced = locked.or(() -> findOnIndex(successor));
  }

  /// Returns the latest release before this one that the update's uploader cannot have forged. It
  /// is a second witness for a release that cannot be judged alone.
  Optional<PreviousRelease> findEarlier() {
    return Optional.of(new PreviousRelease(update, archives, Optional.empty(), release()))
        .filter(PreviousRelease::isSettled);
  }

  /// Picks a release before `release` from the index, as for a package that is new to the project.
  /// Skips the files uploaded in the two weeks before the update, because an attacker may upload
  /// several releases in a row, or add a file to an old one. If no file remains, picks the
  /// package's first release.
  private Optional<Replaced> findOnIndex(Release release) {
    Function<DistributionFile, Version> versionOf =
        file -> file.version(release.name()).orElseThrow();
    List<DistributionFile> earlierFiles =
        resources.fetcher().index().listFilesUnfiltered(release.name()).stream()
            .filter(file ->
                file.version(release.name())
                    .filter(version -> version.compareTo(release.version()) < 0)
                    .isPresent())
            .toList();
    List<DistributionFile> settledFiles = earlierFiles.stream().filter(this::isSettled).toList();
    return settledFiles.stream()
        .max(
            Comparator.comparing((DistributionFile file) -> file.yanked().isEmpty())
                .thenComparing(file ->
                    release.version().isPrerelease() || !versionOf.apply(file).isPrerelease())
                .thenComparing(versionOf))
        .or(() ->
            earlierFiles.stream()
                .min(Comparator.comparing(file -> file.uploadTime().orElseThrow())))
        .map(file -> new Release(release.name(), versionOf.apply(file)))
        .map(old ->
            Replaced.ofLock(
                old,
                settledFiles.stream()
                    .filter(file -> file.belongsTo(old))
                    .flatMap(file -> file.hashes().stream())
                    .toList()));
  }

  /// Returns the time two weeks before the update's upload. An attacker who uploaded the update is
  /// assumed to have had no access to the account before then.
  private Optional<Instant> findCutoff() {
    return update.source().uploadTime().map(time -> time.minus(PackageUpdate.REVIEW_PERIOD));
  }

  private boolean isSettled(DistributionFile file) {
    return findCutoff().flatMap(time -> file.uploadTime().map(time::isAfter)).orElse(true);
  }

  /// Whether the update's uploader cannot have forged this release: the project has locked its
  /// hashes, or it was uploaded at least two weeks before the update.
  boolean isSettled() {
    return replaced.filter(old -> old.hasHashes() || files().anyMatch(this::isSettled)).isPresent();
  }

  /// Whether the project pinned this release without hashes, and the update's uploader may have
  /// replaced its files since.
  boolean mayBeReplaced() {
    return wasUsed() && !isSettled();
  }

  /// Whether these repositories were declared before an attacker could have taken over the index
  /// account: either this release cannot be forged (see [#isSettled]), or a release from over two
  /// weeks before the update declares them all.
  boolean confirms(RepositoryClaims claims) {
    return isSettled()
        || findCutoff()
            .map(time -> resources.claimReader().findInSmallEarlierReleases(update.release(), time))
            .filter(earlier -> claims.remotes().stream().allMatch(earlier::has))
            .isPresent();
  }

  private List<DistributionFile> listFiles() {
    return replaced.stream()
        .map(Replaced::release)
        .flatMap(old ->
            resources.fetcher().index().listFilesFromAllIndexes(old.name()).stream()
                .filter(file -> file.belongsTo(old)))
        .toList();
  }

  /// Returns the release's files on the index, including those that were added after it was locked.
  private Stream<DistributionFile> files() {
    return files.get().stream();
  }

  /// Whether the file has one of the locked hashes. Downloads it if the index lists no hash of the
  /// same algorithm. If the lock file has no hashes, accepts any file that was not added to the
  /// release shortly before the update.
  private boolean isLocked(DistributionFile file) {
    Replaced old = replaced.orElseThrow();
    List<Hash> hashes = file.isWheel() ? old.wheelHashes() : old.sdistHashes();
    if (hashes.isEmpty()) {
      return !old.hasHashes() && (isSettled(file) || !isSettled());
    }
    return file.hasAnyHash(hashes)
        || (file.mayHaveAnyHash(hashes)
            && FileHasher.matchesAny(
                resources.store().verifiedPath(archives.download(file)), hashes));
  }

  private boolean areListed(List<Hash> hashes) {
    return areListed(hashes, files.get());
  }

  /// Whether each hash may belong to one of the index's `files`, so that no locked file was
  /// deleted.
  static boolean areListed(List<Hash> hashes, List<DistributionFile> files) {
    return hashes.stream()
        .allMatch(hash -> files.stream().anyMatch(file -> file.mayHaveAnyHash(List.of(hash))));
  }

  /// Whether the index still has the locked sdist, or a wheel of a release that had no sdist.
  boolean hasSource() {
    return findSource()
        .filter(file -> !file.isWheel() || areListed(replaced.orElseThrow().sdistHashes()))
        .isPresent();
  }

  private Release release() {
    return replaced.orElseThrow().release();
  }

  Optional<Version> version() {
    return replaced.map(old -> old.release().version());
  }

  /// Whether the project has used this release. If not, asaman has picked it from the index.
  boolean wasUsed() {
    return update.history().replaced().isPresent();
  }

  boolean isStopped() {
    return evidence() == RepositoryEvidence.STOPPED;
  }

  RepositoryEvidence evidence() {
    return replaced.map(Replaced::evidence).orElse(RepositoryEvidence.NONE);
  }

  private Optional<DistributionFile> findSdist() {
    return files().filter(file -> !file.isWheel() && isLocked(file)).findFirst();
  }

  private Optional<DistributionFile> findPublishedWheel() {
    return files()
        .filter(file -> WheelName.tryParse(file.filename()).isPresent())
        .sorted(Comparator.comparing(file -> WheelName.parse(file.filename()), mostSimilarFirst()))
        .filter(this::isLocked)
        .findFirst();
  }

  private Comparator<WheelName> mostSimilarFirst() {
    WheelName name = update.name();
    return Comparator.comparing(
            (WheelName other) -> Collections.disjoint(other.tags(), name.tags()))
        .thenComparing(other -> other.isForAnyPlatform() != name.isForAnyPlatform())
        .thenComparing(other -> !other.fileName().contains("manylinux"));
  }

  Optional<DistributionFile> findSource() {
    return findSdist().or(this::findPublishedWheel);
  }

  /// Returns the repositories of this release, from the settings, the release's metadata or its `#
  /// checked:` comment in the generated requirements file. Returns empty if they are unknown,
  /// because the release was deleted from the index and no such comment says whether it had one.
  Optional<RepositoryClaims> repositories() {
    return repositories.get();
  }

  /// Whether [#repositories] tells what the release named when the project started to use it.
  boolean knowsRepositories() {
    return repositories()
        .filter(
            claims -> !mayBeReplaced() || (!claims.repositories().isEmpty() && confirms(claims)))
        .isPresent();
  }

  private Optional<RepositoryClaims> loadRepositories() {
    Replaced old = replaced.orElseThrow();
    RepositoryClaims commented =
        RepositoryClaims.of(
            old
                .repository()
                .flatMap(resources.claimReader().allowedHosts()::toRepositoryUrl)
                .stream()
                .map(url ->
                    new DeclaredSourceRepository(
                        GitRemote.fromPackage(url), RepositoryUrlSource.EARLIER_RELEASE))
                .toList());
    return Stream.<Supplier<RepositoryClaims>>of(
            () -> resources.findConfigured(old.release().name()),
            () -> evidence() == RepositoryEvidence.COMPARED ? commented : RepositoryClaims.NONE,
            sourceClaims,
            () -> commented,
            () ->
                old.wheels().isEmpty() || evidence() != RepositoryEvidence.NONE
                    ? RepositoryClaims.NONE
                    : wheelClaims(),
            () ->
                findSource()
                    .filter(_ -> evidence() == RepositoryEvidence.NONE)
                    .flatMap(DistributionFile::uploadTime)
                    .map(time ->
                        resources.claimReader().findInSmallEarlierReleases(old.release(), time))
                    .orElse(RepositoryClaims.NONE))
        .map(Supplier::get)
        .filter(claims -> !claims.isEmpty())
        .findFirst()
        .or(() ->
            Optional.of(RepositoryClaims.NONE)
                .filter(_ ->
                    evidence() == RepositoryEvidence.IN_COMMENT
                        || isStopped()
                        || evidence() == RepositoryEvidence.NOT_FOUND
                        || hasSource()));
  }

  /// Returns the repositories that the locked sdist declares. Without an sdist, returns those of
  /// the locked wheel on the index.
  RepositoryClaims sourceClaims() {
    return sourceClaims.get();
  }

  private RepositoryClaims loadSourceClaims() {
    return findUnchangedClaims()
        .or(() -> findSource().map(this::readClaims).map(this::dropUncheckedAttestation))
        .orElse(RepositoryClaims.NONE);
  }

  /// Drops a repository that only an unchecked attestation names. If the sdist was deleted,
  /// `claims` come from a wheel whose attestation was never checked, so this keeps only the last
  /// repository, which is the one in the wheel's metadata.
  private RepositoryClaims dropUncheckedAttestation(RepositoryClaims claims) {
    return claims.repositories().size() < 2 || hasSource()
        ? claims
        : RepositoryClaims.of(List.of(claims.repositories().getLast()));
  }

  /// A shortcut that avoids downloading the previous sdist: returns the repositories of the
  /// previous published wheel, if the update declares the same ones. All must appear in that
  /// wheel's metadata, because its attestation was never checked.
  private Optional<RepositoryClaims> findUnchangedClaims() {
    return Optional.of(update)
        .filter(_ ->
            update.origin() == PackageUpdate.WheelOrigin.PUBLISHED
                && replaced.orElseThrow().wheels().isEmpty())
        .flatMap(_ -> findPublishedWheel())
        .map(this::readClaims)
        .filter(claims ->
            !claims.repositories().isEmpty()
                && claims.remotes().equals(readClaims(update.source()).remotes())
                && claims.remotes().equals(wheelClaims().remotes()));
  }

  private RepositoryClaims readClaims(DistributionFile file) {
    return resources.claimReader().readClaims(update.name().name(), file);
  }

  /// Returns the repository in the metadata of this release's wheel. Getting the wheel may need a
  /// build.
  RepositoryClaims wheelClaims() {
    return openWheel()
        .map(files -> resources.claimReader().readClaims(update.name().name(), files))
        .orElse(RepositoryClaims.NONE);
  }

  /// Compares the previous release with its own commit. Returns empty if there is no such release
  /// on the index.
  Optional<CommitComparison> compareWithCommit() {
    return comparison.get();
  }

  private Optional<CommitComparison> loadComparison() throws InterruptedException {
    Optional<DistributionFile> source = findSource();
    return source.isEmpty()
        ? Optional.empty()
        : Optional.of(
            archives.compareWithCommit(
                release(),
                source.get(),
                repositories().orElse(RepositoryClaims.NONE),
                Optional.empty()));
  }

  /// Returns this release as the baseline that the update's commit must not be older than.
  Optional<ReleaseBaseline> toBaseline() {
    return replaced.map(old ->
        new ReleaseBaseline(
            old.release(),
            findSource().flatMap(DistributionFile::uploadTime),
            () -> compareWithCommit().flatMap(CommitComparison::commitId)));
  }

  /// Whether this release's commit is older than `time`. Tries the upload time first, which needs
  /// no fetch and works even if the repository is gone.
  boolean precedes(Instant time) throws InterruptedException {
    if (findSource().flatMap(DistributionFile::uploadTime).filter(time::isAfter).isPresent()) {
      return true;
    }
    Optional<CommitComparison> old = compareWithCommit();
    return old.isPresent() && old.get().readCommitTime().filter(time::isAfter).isPresent();
  }

  /// Whether the update is a downgrade from this release, and this release is neither deleted nor
  /// yanked. The user, and not the uploader, has then chosen the older code.
  boolean isLeftByDowngrade() {
    return version().filter(old -> old.compareTo(update.release().version()) > 0).isPresent()
        && hasSource()
        && files().allMatch(file -> file.yanked().isEmpty())
        && replaced.filter(old -> areListed(old.sdistHashes())).isPresent();
  }

  /// Returns a finding if this release had an attestation, and some file of the update has none.
  Optional<VerificationFinding> findLostAttestation() {
    DistributionFile old = findSource().or(() -> files().findFirst()).orElse(null);
    if (old == null || old.provenance().isEmpty()) {
      return Optional.empty();
    }
    boolean hadAttestedWheels =
        files().filter(DistributionFile::isWheel).allMatch(file -> file.provenance().isPresent());
    DistributionFile file =
        resources.fetcher().index().listFiles(update.release()).stream()
            .filter(wheel -> wheel.isWheel() && wheel.provenance().isEmpty())
            .filter(
                _ -> hadAttestedWheels && update.origin() == PackageUpdate.WheelOrigin.PUBLISHED)
            .findFirst()
            .orElse(update.source());
    return new RiskyPackageUpdateDetector(resources.fetcher())
        .findAttestationChange(file, old)
        .filter(change -> change.reason().code() == ReasonCode.LOST_ATTESTATION)
        .map(change -> change.toFinding(update.release()));
  }

  /// Returns the files that the release installs.
  Optional<FileTreeWithRenamedPaths> installedFiles() {
    return openWheel().map(files -> files.toInstalledLayout(release()));
  }

  /// Whether this release installs a file at `path` that is identical to the one in `newFiles`.
  /// Returns false if getting this release's wheel would need a build.
  boolean hasSameFile(FileTree newFiles, String path) {
    return filesWithoutBuild.get().filter(old -> old.hasSameFile(newFiles, path)).isPresent();
  }

  private Optional<FileTree> loadFilesWithoutBuild() {
    return ExceptionTranslator.tryGetUnlessTransient(this::openWheelWithoutBuild)
        .flatMap(old -> old)
        .map(old -> old.toInstalledLayout(release()));
  }

  /// Returns the files that [Tripwire] compares the update with to find new behavior: those of this
  /// release's wheel, or else the packages in its sdist.
  ///
  /// For a package that is new to the project, the published wheel will do. The project never built
  /// this release, and compiling it would take as long again as compiling the update.
  Optional<Tripwire.Baseline> toTripwireBaseline(FileTree newFiles) {
    return (update.history().replaced().isEmpty()
            ? filesWithoutBuild.get()
            : Optional.<FileTree>empty())
        .or(this::installedFiles)
        .or(() -> findPackagesInSdist(newFiles))
        .filter(_ -> !isStopped())
        .map(files -> new Tripwire.Baseline(version().orElseThrow(), files));
  }

  /// Returns the files of this release's sdist under their installed paths. Returns empty if a
  /// locked file was deleted from the index, because a deleted wheel may have had less code than
  /// the sdist.
  Optional<FileTree> findPackagesInSdist(FileTree newFiles) {
    return replaced
        .filter(old ->
            areListed(old.sdistHashes())
                && (update.origin() == PackageUpdate.WheelOrigin.BUILT
                    || areListed(old.wheelHashes())))
        .flatMap(_ -> source(/* usesCommit= */ false))
        .flatMap(ReleaseSource::paths)
        .map(paths -> paths.toInstalledLayout(newFiles));
  }

  /// Returns the commit and the sdist that this release's files are compared with.
  ///
  /// @param usesCommit false to use only the sdist, as when the update has no commit
  Optional<ReleaseSource> source(boolean usesCommit) {
    return sources.computeIfAbsent(
        usesCommit,
        _ ->
            replaced.map(old ->
                new ReleaseSource(
                    old.release(),
                    usesCommit ? compareWithCommit() : Optional.empty(),
                    findSdist(),
                    VersionStamps.ANY_VERSION,
                    archives)));
  }

  /// Returns the tracer of the wheel or sdist that the update replaces. Returns empty for an sdist
  /// that the project never built, because some of its files were never checked.
  Optional<FileTracer> trace(boolean usesCommit) {
    return update.origin() == PackageUpdate.WheelOrigin.UNBUILT
        ? source(usesCommit)
            .filter(_ -> update.history().trustsOldSdist())
            .flatMap(ReleaseSource::sdist)
        : openWheel()
            .map(files ->
                source(usesCommit)
                    .orElseThrow()
                    .trace(files, update.origin() == PackageUpdate.WheelOrigin.BUILT));
  }

  /// Whether a locked wheel of this release had a binary that is not in its commit. Also true if
  /// there is no previous release, so that a new package is not stopped for its first machine code.
  boolean hadMachineCode(boolean usesCommit) {
    return hadMachineCode.computeIfAbsent(
        usesCommit,
        _ ->
            replaced.isEmpty()
                || (hasUncommittedBinary(usesCommit)
                    && (!mayBeReplaced()
                        || findEarlier()
                            .filter(earlier -> earlier.hasUncommittedBinary(usesCommit))
                            .isPresent())));
  }

  private boolean hasUncommittedBinary(boolean usesCommit) {
    return Stream.<Supplier<Optional<SdistOrWheelWithGitBlobIds>>>of(
            this::openWheel, this::openPlatformWheel)
        .flatMap(wheel -> wheel.get().stream())
        .map(wheel -> source(usesCommit).orElseThrow().trace(wheel, /* isBuilt= */ false))
        .anyMatch(wheel ->
            wheel.archive.files().paths().stream()
                .filter(wheel.archive.files()::isMachineCode)
                .flatMap(path -> wheel.trace(path).finding().stream())
                .anyMatch(wheel::isUncommittedBinary));
  }

  /// Opens the locked platform-specific wheel that is most similar to the update, even if the
  /// project never installed it.
  private Optional<SdistOrWheelWithGitBlobIds> openPlatformWheel() {
    Replaced old = replaced.orElseThrow();
    return files()
        .filter(file ->
            WheelName.tryParse(file.filename())
                .filter(name -> !name.isForAnyPlatform())
                .isPresent())
        .filter(file -> file.hasAnyHash(old.sdistHashes()) || isLocked(file))
        .min(Comparator.comparing(file -> WheelName.parse(file.filename()), mostSimilarFirst()))
        .flatMap(archives::openIfReadable);
  }

  /// Opens the wheel to compare the update with, or the sdist if the update is an sdist.
  Optional<SdistOrWheelWithGitBlobIds> openWheel() {
    return wheel.get();
  }

  /// Like [#openWheel], but never builds. Where that method would build the sdist, this one opens
  /// the published wheel, if there is one.
  Optional<SdistOrWheelWithGitBlobIds> openWheelWithoutBuild() {
    return update.origin() != PackageUpdate.WheelOrigin.BUILT
            || replaced.filter(old -> !old.wheels().isEmpty()).isPresent()
        ? openWheel()
        : findPublishedWheel().flatMap(archives::openIfReadable);
  }

  /// Returns the unpacked files of this release's sdist, or an empty tree if the index has no
  /// locked sdist.
  SourceTree readSourceTree() {
    return sourceTree.get();
  }

  private SourceTree loadSourceTree() {
    return findSdist()
        .map(file ->
            SdistReader.read(
                file.filename(), file.filename(), archives.download(file), resources.store()))
        .orElseGet(() -> new SourceTree(new TreeMap<>()));
  }

  private Optional<SdistOrWheelWithGitBlobIds> loadWheel() throws InterruptedException {
    if (update.origin() == PackageUpdate.WheelOrigin.UNBUILT) {
      return findSdist().flatMap(archives::openIfReadable);
    }
    Optional<Path> ownWheel =
        replaced.stream()
            .flatMap(old -> old.wheels().stream())
            .min(Comparator.comparing(WheelName::of, mostSimilarFirst()));
    if (replaced.isEmpty() || ownWheel.isPresent()) {
      return ownWheel.map(file ->
          archives
              .files()
              .open(
                  WheelName.of(file).fileName(),
                  FileDependentResultCache.put(PathCanonicalizer.of(file), resources.store())));
    }
    // If asaman built the update, build the previous release too. Its published wheel may have
    // files that the project's own build never installed.
    Optional<SdistOrWheelWithGitBlobIds> built =
        update.origin() == PackageUpdate.WheelOrigin.BUILT && findSdist().isPresent()
            ? archives.build(replaced.get().release(), findSdist().orElseThrow())
            : Optional.empty();
    return built.or(() -> findPublishedWheel().flatMap(archives::openIfReadable));
  }
}
