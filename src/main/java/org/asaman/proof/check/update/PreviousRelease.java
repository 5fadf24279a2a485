package org.asaman.proof.check.update;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.commit.WheelAndSdistBuilder;
import org.asaman.proof.check.repository.BranchCommitMatcher;
import org.asaman.proof.check.repository.DeclaredSourceRepository;
import org.asaman.proof.check.repository.RepositoryClaims;
import org.asaman.proof.check.tripwire.Tripwire;
import org.asaman.proof.check.update.PackageHistory.Replaced;
import org.asaman.proof.check.update.PackageHistory.RepositoryEvidence;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.proof.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryUrlSource;

/// The release that an update is compared with. Most updates match their commit, so this release's
/// sdist, wheel and commit are loaded only on demand. This class is not thread-safe.
final class PreviousRelease implements AutoCloseable {
  private final PackageUpdate update;
  private final UpdateCheck.Resources resources;
  private final Optional<Replaced> replaced;
  private final Supplier<Optional<CommitComparison>> comparison =
      Lazy.ofInterruptible(this::loadComparison);
  private final Supplier<Optional<SdistOrWheelWithGitBlobIds>> wheel =
      Lazy.ofInterruptible(this::loadWheel);
  private final Supplier<Optional<GeneratedAssets>> assets = Lazy.ofInterruptible(this::loadAssets);
  private final Supplier<Optional<RepositoryClaims>> repositories =
      new Lazy<>(this::loadRepositories);
  private final Supplier<RepositoryClaims> sourceClaims = new Lazy<>(this::loadSourceClaims);
  private final Supplier<Optional<SdistOrWheelWithGitBlobIds>> sdist =
      new Lazy<>(() -> findSdist().map(this::open));
  private final Supplier<List<DistributionFile>> files = new Lazy<>(this::listFiles);
  private final List<SdistOrWheelWithGitBlobIds> openFiles = new ArrayList<>();

  PreviousRelease(PackageUpdate update, UpdateCheck.Resources resources) {
    this.update = update;
    this.resources = resources;
    this.replaced = update.history().replaced().or(this::findOnIndex);
  }

  /// Picks an earlier release from the index. An attacker may upload several releases in a row, or
  /// add a file to an old one, so this skips the files uploaded shortly before the update. If that
  /// leaves no file, it returns the package's first release.
  private Optional<Replaced> findOnIndex() {
    Release release = update.release();
    Optional<Instant> cutoff =
        update.source().uploadTime().map(time -> time.minus(PackageUpdate.REVIEW_PERIOD));
    Function<DistributionFile, Version> versionOf =
        file -> file.version(release.name()).orElseThrow();
    List<DistributionFile> earlierFiles =
        resources.fetcher().index().listFilesUnfiltered(release.name()).stream()
            .filter(file ->
                file.version(release.name())
                    .filter(version -> version.compareTo(release.version()) < 0)
                    .isPresent())
            .toList();
    List<DistributionFile> settledFiles =
        earlierFiles.stream()
            .filter(
                file -> cutoff.flatMap(time -> file.uploadTime().map(time::isAfter)).orElse(true))
            .toList();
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

  /// Whether the file has a locked hash. Downloads it if the index lists no comparable hash.
  private boolean isLocked(DistributionFile file) {
    Replaced old = replaced.orElseThrow();
    List<Hash> hashes = file.isWheel() ? old.wheelHashes() : old.sdistHashes();
    if (hashes.isEmpty()) {
      return old.wheelHashes().isEmpty() && old.sdistHashes().isEmpty();
    }
    return file.hasAnyHash(hashes)
        || (file.mayHaveAnyHash(hashes)
            && FileHasher.matchesAny(resources.store().verifiedPath(download(file)), hashes));
  }

  private boolean areListed(List<Hash> hashes) {
    List<DistributionFile> files = files().toList();
    return hashes.stream()
        .allMatch(hash -> files.stream().anyMatch(file -> file.mayHaveAnyHash(List.of(hash))));
  }

  /// Whether the index still has the locked sdist, or a wheel of a release that had no sdist.
  boolean hasSource() {
    return findSource()
        .filter(file -> !file.isWheel() || areListed(replaced.orElseThrow().sdistHashes()))
        .isPresent();
  }

  Optional<Version> version() {
    return replaced.map(old -> old.release().version());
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

  /// Returns the repositories of this release. Returns empty if it has been deleted, and nothing in
  /// the project shows whether it had one.
  Optional<RepositoryClaims> repositories() {
    return repositories.get();
  }

  private Optional<RepositoryClaims> loadRepositories() {
    Replaced old = replaced.orElseThrow();
    RepositoryClaims recorded =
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
            () -> evidence() == RepositoryEvidence.COMPARED ? recorded : RepositoryClaims.NONE,
            sourceClaims,
            () -> recorded,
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
                .filter(_ -> evidence() == RepositoryEvidence.RECORDED || hasSource()));
  }

  /// Returns the repositories that the locked sdist names, or else the locked wheel on the index.
  RepositoryClaims sourceClaims() {
    return sourceClaims.get();
  }

  private RepositoryClaims loadSourceClaims() {
    return findUnchangedClaims()
        .or(() -> findSource().map(this::readClaims).map(this::dropUncheckedAttestation))
        .orElse(RepositoryClaims.NONE);
  }

  /// If a wheel stands in for a deleted sdist, no check has seen its attestation. So the repository
  /// in its metadata, which comes last, counts alone.
  private RepositoryClaims dropUncheckedAttestation(RepositoryClaims claims) {
    return claims.repositories().size() < 2 || hasSource()
        ? claims
        : RepositoryClaims.of(List.of(claims.repositories().getLast()));
  }

  /// Returns the repositories of the wheel that a review's project has installed, if the update
  /// names the same ones. Most updates then need no download of the previous sdist. The wheel's
  /// metadata must name each of them, because no check has seen its attestation.
  private Optional<RepositoryClaims> findUnchangedClaims() {
    return update
        .quickFindings()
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

  /// Returns the repository that the wheel names. This may need a build.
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
            CommitComparison.of(
                    resources.repositories(),
                    resources.fetcher(),
                    replaced.orElseThrow().release(),
                    source.get(),
                    repositories().orElse(RepositoryClaims.NONE))
                .orBranchCommit(Optional.empty()));
  }

  /// Returns this release as the point in the history that the update must not go back beyond.
  Optional<BranchCommitMatcher.Baseline> toBaseline() {
    return replaced.map(old ->
        new BranchCommitMatcher.Baseline(
            old.release(),
            () ->
                compareWithCommit()
                    .flatMap(found -> found.result().source())
                    .flatMap(source -> source.commit())));
  }

  /// Returns the files that the release installs.
  Optional<FileTreeWithRenamedPaths> installedFiles() {
    return openWheel().map(files -> files.toInstalledLayout(replaced.orElseThrow().release()));
  }

  /// Returns the installed files or, if the release has no wheel, the same packages in its sdist.
  /// That sdist does not stand in for a deleted wheel, which may have had less code.
  Optional<Tripwire.Baseline> toTripwireBaseline(FileTree newFiles) {
    return installedFiles()
        .map(FileTree.class::cast)
        .or(() ->
            openSdist()
                .filter(_ -> areListed(replaced.orElseThrow().sdistHashes()))
                .map(old -> UpdateDescriber.selectPackages(old.files(), newFiles)))
        .map(files -> new Tripwire.Baseline(version().orElseThrow(), files));
  }

  /// Returns empty if the release cannot be compared with its commit.
  Optional<GeneratedAssets> generatedAssets() {
    return assets.get();
  }

  private Optional<GeneratedAssets> loadAssets() throws InterruptedException {
    Optional<CommitComparison> commit =
        compareWithCommit().filter(found -> found.differences().isPresent());
    return commit.isEmpty() || openWheel().isEmpty()
        ? Optional.empty()
        : commit
            .get()
            .compare(openWheel().orElseThrow(), List.of(), resources.config())
            .map(differences -> GeneratedAssets.of(installedFiles().orElseThrow(), differences));
  }

  /// Opens the wheel to compare the update with, or the sdist if the update is an sdist.
  Optional<SdistOrWheelWithGitBlobIds> openWheel() {
    return wheel.get();
  }

  /// Returns empty if only a build could give a wheel that is comparable with the update's.
  Optional<SdistOrWheelWithGitBlobIds> openWheelWithoutBuild() {
    return update.origin() != PackageUpdate.WheelOrigin.BUILT
            || replaced.filter(old -> !old.wheels().isEmpty()).isPresent()
        ? openWheel()
        : findPublishedWheel().map(this::open);
  }

  Optional<SdistOrWheelWithGitBlobIds> openSdist() {
    return sdist.get();
  }

  private Optional<SdistOrWheelWithGitBlobIds> loadWheel() throws InterruptedException {
    if (update.origin() == PackageUpdate.WheelOrigin.UNBUILT) {
      return openSdist();
    }
    Optional<Path> ownWheel =
        replaced.stream()
            .flatMap(old -> old.wheels().stream())
            .min(Comparator.comparing(WheelName::of, mostSimilarFirst()));
    if (replaced.isEmpty() || ownWheel.isPresent()) {
      return ownWheel.map(file -> open(WheelName.of(file).fileName(), file));
    }
    // If asaman built the update, build the previous release too. Its published wheel may have
    // files that the project's own build never installed.
    Optional<PublishedWheelRebuilder.RebuiltWheel> built =
        update.origin() == PackageUpdate.WheelOrigin.BUILT
            ? build(replaced.get().release())
            : Optional.empty();
    DiskCacheStore store = resources.store();
    return built
        .map(file -> open(file.fileName(), store.verifiedPath(file.digest())))
        .or(() -> findPublishedWheel().map(this::open));
  }

  private Optional<PublishedWheelRebuilder.RebuiltWheel> build(Release release)
      throws InterruptedException {
    Optional<DistributionFile> sdist = findSdist();
    if (sdist.isEmpty() || resources.builders().get().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          WheelAndSdistBuilder.buildWheelOf(
              release,
              sdist.get(),
              download(sdist.get()),
              resources.builders().get().getFirst(),
              resources.config()));
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return Optional.empty();
    }
  }

  private Digest download(DistributionFile file) {
    return resources.fetcher().findOrDownload(update.name().name(), file);
  }

  private SdistOrWheelWithGitBlobIds open(DistributionFile file) {
    return open(file.filename(), resources.store().verifiedPath(download(file)));
  }

  private SdistOrWheelWithGitBlobIds open(String fileName, Path file) {
    openFiles.add(SdistOrWheelWithGitBlobIds.read(fileName, file, resources.store()));
    return openFiles.getLast();
  }

  @Override
  public void close() {
    openFiles.forEach(SdistOrWheelWithGitBlobIds::close);
  }
}
