package org.asaman.proof.check.update;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.commit.WheelAndSdistBuilder;
import org.asaman.proof.check.update.PackageUpdate.Replaced;
import org.asaman.proof.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.proof.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.proof.compare.filetree.WheelFileTree;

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
  private final List<SdistOrWheelWithGitBlobIds> openFiles = new ArrayList<>();

  PreviousRelease(PackageUpdate update, UpdateCheck.Resources resources) {
    this.update = update;
    this.resources = resources;
    this.replaced = update.replaced().or(this::findOnIndex);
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
        listFiles().stream()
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
            new Replaced(
                old,
                settledFiles.stream()
                    .filter(file -> file.belongsTo(old))
                    .flatMap(file -> file.hashes().stream())
                    .toList(),
                List.of()));
  }

  private List<DistributionFile> listFiles() {
    return resources.fetcher().index().listFilesUnfiltered(update.name().name());
  }

  private Stream<DistributionFile> files() {
    return replaced.stream()
        .flatMap(old ->
            listFiles().stream()
                .filter(
                    file -> file.belongsTo(old.release()) && file.mayHaveAnyHash(old.hashes())));
  }

  Optional<Version> version() {
    return replaced.map(old -> old.release().version());
  }

  private Optional<DistributionFile> findSdist() {
    return files().filter(file -> !file.isWheel()).findFirst();
  }

  private Optional<DistributionFile> findPublishedWheel() {
    return files()
        .filter(file -> WheelName.tryParse(file.filename()).isPresent())
        .min(Comparator.comparing(file -> WheelName.parse(file.filename()), mostSimilarFirst()));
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
                Optional.empty()));
  }

  /// Returns the SHA-256 of each file of the sdist, by path.
  Map<String, String> sourceHashes() {
    return findSdist().stream()
        .map(file -> SdistFileListing.read(file.filename(), download(file), resources.store()))
        .flatMap(listing -> listing.files().entrySet().stream())
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().sha256()));
  }

  /// Returns the files that the release installs.
  Optional<FileTreeWithRenamedPaths> installedFiles() {
    return openWheel()
        .map(files ->
            ((WheelFileTree) files.files())
                .toInstalledLayout(WheelName.parse(files.fileName()).release()));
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

  Optional<SdistOrWheelWithGitBlobIds> openWheel() {
    return wheel.get();
  }

  private Optional<SdistOrWheelWithGitBlobIds> loadWheel() throws InterruptedException {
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
        .or(() ->
            findPublishedWheel()
                .map(file -> open(file.filename(), store.verifiedPath(download(file)))));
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

  private SdistOrWheelWithGitBlobIds open(String fileName, Path file) {
    openFiles.add(SdistOrWheelWithGitBlobIds.read(fileName, file, resources.store()));
    return openFiles.getLast();
  }

  @Override
  public void close() {
    openFiles.forEach(SdistOrWheelWithGitBlobIds::close);
  }
}
