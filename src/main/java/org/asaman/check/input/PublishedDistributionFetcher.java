package org.asaman.check.input;

import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.asaman.check.result.WheelPublisherIdentity;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexProjectPage;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.ReleaseDateFinder;
import org.asaman.host.index.SdistCandidate;
import org.asaman.host.index.SdistFinder;

/// Looks up published wheels and their sdists on a package index, and downloads the wheels.
public record PublishedDistributionFetcher(DiskCacheStore store, PackageIndexClient index) {
  private static final ProjectName SETUPTOOLS = ProjectName.of("setuptools");

  /// Selects which wheels of a release to verify.
  public enum WheelFilter {
    /// Every wheel that an installer might choose on this platform, whether pure Python or native.
    BEST,
    /// Only pure Python wheels, which run on every platform.
    PURE,
    /// Only platform-specific wheels.
    NATIVE;

    boolean accepts(DistributionFile wheel) {
      return this == BEST || isPure(wheel) == (this == PURE);
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// The index entries of a wheel and of the sdist of its release.
  ///
  /// @param wheel empty if the index does not have the requested wheel
  public record WheelAndSdist(
      Optional<DistributionFile> wheel, DistributionFile sdist, boolean releaseHasNativeWheels) {}

  /// Returns the newest stable setuptools version whose wheel was published before `cutoff`.
  public Optional<Version> findNewestSetuptoolsAt(Instant cutoff) {
    return index.listFiles(SETUPTOOLS).stream()
        .filter(file -> file.isWheel() && file.yanked().isEmpty())
        .filter(file -> file.uploadTime().filter(cutoff::isAfter).isPresent())
        .flatMap(file -> file.version(SETUPTOOLS).stream())
        .filter(version -> !version.isPrerelease())
        .max(Comparator.naturalOrder())
        .or(() -> new ReleaseDateFinder(store, index).findNewestVersionAt(SETUPTOOLS, cutoff));
  }

  /// Returns the project's newest version that is older than `release` and has an sdist.
  public Optional<Version> findLastVersionWithSdistBefore(Release release) {
    return index.listFilesUnfiltered(release.name()).stream()
        .filter(file -> !file.isWheel())
        .flatMap(file -> file.version(release.name()).stream())
        .filter(version -> version.compareTo(release.version()) < 0)
        .max(Comparator.naturalOrder());
  }

  /// Looks up a wheel and the sdist of the same release.
  public WheelAndSdist findWheelAndSdist(WheelToVerify target) {
    return switch (target) {
      case WheelToVerify.Published published -> findByHashes(published);
      case WheelToVerify.OnDisk(Path path, WheelName name, Optional<DistributionFile> sdist, _) ->
          sdist.isEmpty()
              ? findByWheelName(name)
              : new WheelAndSdist(
                  Optional.of(LocalSdistPair.importLocalFile(path, store)), sdist.get(), false);
      case WheelToVerify.ByRecipe byRecipe -> findByRecipe(byRecipe.recipe());
    };
  }

  /// Returns the file to compare with the project's Git repository: the release's sdist if there is
  /// one, or else the published wheel.
  public DistributionFile findSdistOrWheel(WheelToVerify target) {
    if (target instanceof WheelToVerify.Published wheel && wheel.source().isEmpty()) {
      return findWheelFile(wheel);
    }
    try {
      return findWheelAndSdist(target).sdist();
    } catch (AsamanException e) {
      if (target instanceof WheelToVerify.OnDisk wheel && e.problem() instanceof Problem.NotFound) {
        return findWheelFile(
            new WheelToVerify.Published(
                wheel.name().fileName(), wheel.digest().hash(), Optional.empty()));
      }
      throw e;
    }
  }

  private WheelAndSdist findByHashes(WheelToVerify.Published wheel) {
    ProjectName name = wheel.release().name();
    Supplier<AsamanException> noSdistError =
        () ->
            new AsamanException(
                Problem.NotFound.unpublishedSdist(
                    wheel.release().displayName(), index.describeLocations()));
    Hash sdistHash = Hash.sha256(wheel.source().orElseThrow(noSdistError));
    List<DistributionFile> projectFiles = index.listFilesFromAllIndexes(name);
    VersionSpecifierSet specifier =
        VersionSpecifierSet.pinnedTo(wheel.release().version().withoutLocal());
    Predicate<DistributionFile> belongsToRelease =
        file -> file.version(name).filter(specifier::contains).isPresent();
    return new WheelAndSdist(
        Optional.of(findWheelFile(wheel)),
        findFileWithHash(
                projectFiles.stream()
                    .filter(file -> !file.isWheel() && file.mayHaveAnyHash(List.of(sdistHash)))
                    .filter(belongsToRelease)
                    .toList(),
                sdistHash)
            .orElseThrow(noSdistError),
        !projectFiles.stream()
            .filter(belongsToRelease)
            .allMatch(PublishedDistributionFetcher::isPure));
  }

  public DistributionFile findWheelFile(WheelToVerify.Published wheel) {
    return findFileWithHash(
            index.listFilesFromAllIndexes(wheel.release().name()).stream()
                .filter(file -> file.filename().equals(wheel.filename()))
                .toList(),
            Hash.sha256(wheel.sha256()))
        .orElseThrow(() ->
            AsamanException.notFound(
                ReasonCode.UNLISTED_FILE.with(wheel.filename(), index.describeLocations()),
                wheel.filename(),
                index.describeLocations()));
  }

  /// Returns the file that has `hash`. May download files whose hashes the index does not list.
  private Optional<DistributionFile> findFileWithHash(List<DistributionFile> files, Hash hash) {
    return files.stream()
        .filter(file -> file.hashes().contains(hash))
        .findFirst()
        .or(() ->
            files.stream()
                .filter(file -> file.sha256().isEmpty())
                .filter(file ->
                    files.size() == 1
                        || index.download(file, List.of(), store).hash().equals(hash.hex()))
                .findFirst())
        .map(file -> file.withHash(hash));
  }

  /// Downloads a published wheel into the cache if needed, and returns the wheel's digest.
  public Digest download(WheelToVerify.Published wheel) {
    return store
        .findBySha256(wheel.sha256())
        .orElseGet(() -> download(wheel.release().name(), findWheelFile(wheel)));
  }

  /// Downloads `file`, unless the cache already has content with its SHA-256.
  public Digest findOrDownload(ProjectName project, DistributionFile file) {
    return file.sha256().flatMap(store::findBySha256).orElseGet(() -> download(project, file));
  }

  /// Returns the SHA-256 that a local wheel is expected to have, normally that of the published
  /// wheel with the same name. Returns empty if the index has no such wheel.
  public Optional<String> findExpectedSha256(WheelToVerify.OnDisk wheel) {
    // A wheel that comes with its own sdist need not be published, so use the file's own hash.
    if (wheel.sdist().isPresent()) {
      return Optional.of(wheel.digest().hash());
    }
    WheelName name = wheel.name();
    return index.listFiles(name.name()).stream()
        .filter(file -> file.filename().equals(name.fileName()))
        .findFirst()
        .map(file -> file.sha256().orElseGet(() -> download(name.name(), file).hash()));
  }

  /// Returns the identity of the wheel's publisher, or empty if the index does not list the wheel.
  public Optional<WheelPublisherIdentity> findPublisher(WheelName name) {
    return index
        .findProject(name.name())
        .flatMap(project ->
            project.files().stream()
                .filter(file -> file.filename().equals(name.fileName()))
                .findFirst()
                .map(file -> fetchPublisherIdentity(project, file)));
  }

  /// Returns the published wheel with the same file name and SHA-256 as `target`. Returns empty if
  /// the index lists no such wheel or the lookup fails.
  public Optional<WheelToVerify.Published> findPublishedWheel(WheelToVerify target) {
    if (target instanceof WheelToVerify.Published published) {
      return Optional.of(published);
    }
    try {
      WheelAndSdist files = findWheelAndSdist(target);
      String sha256 =
          target instanceof WheelToVerify.OnDisk file
              ? file.digest().hash()
              : files.wheel().flatMap(DistributionFile::sha256).orElse("");
      return files
          .wheel()
          .filter(wheel -> wheel.sha256().equals(Optional.of(sha256)))
          .map(wheel ->
              new WheelToVerify.Published(wheel.filename(), sha256, files.sdist().sha256()));
    } catch (AsamanException _) {
      return Optional.empty(); // The later rebuild hits the same error and reports it.
    }
  }

  /// Looks up the published wheel with this file name, if there is one, and the sdist of its
  /// release.
  private WheelAndSdist findByWheelName(WheelName name) {
    Release release = name.release();
    List<DistributionFile> wheels = listWheels(release);
    Optional<DistributionFile> wheel =
        wheels.stream().filter(file -> file.filename().equals(name.fileName())).findFirst();
    try {
      SdistCandidate sdist =
          new SdistFinder(index)
              .findPinned(release.name(), release.version(), List.of())
              .getFirst();
      boolean releaseHasNativeWheels = wheels.stream().anyMatch(file -> !isPure(file));
      return new WheelAndSdist(wheel, sdist.file(), releaseHasNativeWheels);
    } catch (AsamanException e) {
      if (!wheels.isEmpty() && e.problem() instanceof Problem.NotFound missing) {
        throw new AsamanException(
            Problem.NotFound.unpublishedSdist(release.displayName(), missing.location()), e);
      }
      throw e;
    }
  }

  /// Returns the wheel and the sdist named in a `.recipe.json` file, after checking that the index
  /// lists both.
  private WheelAndSdist findByRecipe(RebuildRecipe recipe) {
    List<DistributionFile> indexFiles = fetchProjectPage(ProjectName.of(recipe.name())).files();
    return new WheelAndSdist(
        Optional.of(requireOnIndex(recipe.wheel(), indexFiles)),
        requireOnIndex(recipe.sdist(), indexFiles),
        false);
  }

  /// Checks that the index lists a file with the same name and hash as `file`, and throws
  /// otherwise. Returns the name, URL and hash needed to download the file.
  private static DistributionFile requireOnIndex(
      RebuildRecipe.PublishedFile file, List<DistributionFile> indexFiles) {
    // A `.recipe.json` file can name any URL. Only the index shows that a file belongs to the
    // project.
    Hash hash = Hash.sha256(file.sha256());
    if (indexFiles.stream()
        .noneMatch(indexFile ->
            indexFile.filename().equals(file.filename()) && indexFile.hashes().contains(hash))) {
      throw AsamanException.badArchive(
          file.filename(),
          "",
          "is a file that the index does not have",
          Message.of(
                  "the index has no " + file.filename() + " with the recorded hash",
                  Hint.of("check your index URL, and where the .recipe.json file came from"))
              .withDetail("recorded in the .recipe.json file: " + hash)
              .withDetail("either the index differs, or one of the files was altered"));
    }
    URI url = PackageIndexClient.sanitizeUntrustedUrl(file.url());
    return new DistributionFile(file.filename(), url, List.of(hash));
  }

  private IndexProjectPage fetchProjectPage(ProjectName name) {
    index.requireNotQuarantined(name);
    return index
        .findProject(name)
        .orElseThrow(() ->
            AsamanException.notFound(
                name.value(),
                "in the index",
                Hint.of("check its name and which index is configured")));
  }

  private List<DistributionFile> listWheels(Release release) {
    List<DistributionFile> wheels =
        fetchProjectPage(release.name()).files().stream()
            .filter(file ->
                WheelName.tryParse(file.filename())
                    .map(WheelName::release)
                    .filter(release::equals)
                    .isPresent())
            .toList();
    Map<String, DistributionFile> wheelsByName = new HashMap<>();
    for (DistributionFile wheel : wheels) {
      DistributionFile duplicate = wheelsByName.putIfAbsent(wheel.filename(), wheel);
      if (duplicate != null && !duplicate.hashes().equals(wheel.hashes())) {
        Message explanation =
            Message.of(
                wheel.filename() + " is listed twice on the index, with different hashes",
                Hint.of("do not install it, and tell the operator of the index"));
        throw new AsamanException(
            new Problem.BadWheel(
                wheel.filename(),
                "",
                "is listed twice, with different hashes; do not install it",
                Optional.of(explanation)));
      }
    }
    return wheels;
  }

  static boolean isPure(DistributionFile file) {
    return WheelName.tryParse(file.filename()).stream()
        .flatMap(name -> name.tags().stream())
        .allMatch(tag -> tag.isAnyPlatform() && tag.abi().equals("none"));
  }

  /// Downloads a wheel into the cache if needed, and returns the wheel's digest. Throws if the
  /// download does not match the index's hash.
  public Digest download(ProjectName project, DistributionFile wheel) {
    return index.downloadPinned(project, wheel, store);
  }

  private WheelPublisherIdentity fetchPublisherIdentity(
      IndexProjectPage project, DistributionFile file) {
    String publisherName = index.fetchPublisher(file).orElse("");
    Instant uploadTime = file.uploadTime().orElse(Instant.MAX);
    String previousPublisher =
        project.files().stream()
            .filter(indexFile -> indexFile.uploadTime().filter(uploadTime::isAfter).isPresent())
            .filter(indexFile ->
                !indexFile.version(project.name()).equals(file.version(project.name())))
            .max(Comparator.comparing(indexFile -> indexFile.uploadTime().orElseThrow()))
            .flatMap(index::fetchPublisher)
            .filter(otherPublisher -> !otherPublisher.equals(publisherName))
            .orElse("");
    return new WheelPublisherIdentity(publisherName, previousPublisher);
  }
}
