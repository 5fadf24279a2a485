package org.asaman.proof.input;

import java.net.URI;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.engine.buildenv.resolver.ReleaseDateFinder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexProjectPage;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.SdistCandidate;
import org.asaman.engine.index.SdistFinder;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.WheelPublisherIdentity;
import org.asaman.proof.recipe.RebuildRecipe;

/// Finds and fetches the wheels that an index hosts.
public record PublishedDistributionFetcher(DiskCacheStore store, PackageIndexClient index) {
  private static final ProjectName SETUPTOOLS = ProjectName.of("setuptools");

  /// Which of a release's wheels are meant.
  public enum WheelFilter {
    /// All that an installer could take here.
    BEST,
    /// Those for every platform.
    PURE,
    /// Those for this platform.
    NATIVE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// A release's wheel and sdist as an index lists them.
  ///
  /// @param wheel none where a wheel was named that the index does not have
  /// @param releaseHasNativeWheels whether the release has wheels with machine code too
  public record WheelAndSdist(
      Optional<DistributionFile> wheel, DistributionFile sdist, boolean releaseHasNativeWheels) {}

  /// The newest setuptools that had a wheel at a moment.
  public Optional<Version> findNewestSetuptoolsAt(Instant cutoff) {
    return index.listFiles(SETUPTOOLS).stream()
        .filter(file -> file.isWheel() && file.yanked().isEmpty())
        .filter(file -> file.uploadTime().filter(cutoff::isAfter).isPresent())
        .flatMap(file -> file.version(SETUPTOOLS).stream())
        .filter(version -> !version.isPrerelease())
        .max(Comparator.naturalOrder())
        .or(() -> new ReleaseDateFinder(store, index).findNewestVersionAt(SETUPTOOLS, cutoff));
  }

  /// The newest earlier release that has a source distribution.
  public Optional<Version> findLastVersionWithSdistBefore(Release release) {
    return index.listFilesUnfiltered(release.name()).stream()
        .filter(file -> !file.isWheel())
        .flatMap(file -> file.version(release.name()).stream())
        .filter(version -> version.compareTo(release.version()) < 0)
        .max(Comparator.naturalOrder());
  }

  /// The wheel that is meant, if the index has it, and the sdist of its release.
  public WheelAndSdist findWheelAndSdist(WheelToVerify target) {
    return switch (target) {
      case WheelToVerify.Published published -> findByHashes(published);
      case WheelToVerify.OnDisk onDisk ->
          onDisk
              .sdist()
              .map(sdist ->
                  new WheelAndSdist(
                      Optional.of(
                          UnpublishedWheelSdistFinder.importLocalFile(onDisk.path(), store)),
                      sdist,
                      false))
              .orElseGet(() -> findByWheelName(onDisk.name()));
      case WheelToVerify.ByRecipe byRecipe -> findByRecipe(byRecipe.recipe());
    };
  }

  /// The source distribution of a wheel, or the published wheel itself if its release has none.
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
    Hash sdistHash =
        Hash.sha256(
            wheel
                .source()
                .orElseThrow(() ->
                    AsamanException.notFound(Problem.NotFound.SDIST, index.describeLocations())));
    List<DistributionFile> projectFiles = index.listFilesFromAllIndexes(name);
    String version = wheel.release().version().toString();
    VersionSpecifierSet specifier =
        VersionSpecifierSet.pinnedTo(Version.parse(version.replaceFirst("\\+.*", "")));
    Predicate<DistributionFile> belongsToRelease =
        file -> file.version(name).filter(specifier::contains).isPresent();
    return new WheelAndSdist(
        Optional.of(findWheelFile(wheel)),
        findFileWithHash(
            projectFiles.stream()
                .filter(file -> !file.isWheel() && file.mayHaveAnyHash(List.of(sdistHash)))
                .filter(belongsToRelease)
                .toList(),
            sdistHash,
            "source distribution"),
        !projectFiles.stream()
            .filter(belongsToRelease)
            .allMatch(PublishedDistributionFetcher::isPure));
  }

  public DistributionFile findWheelFile(WheelToVerify.Published wheel) {
    return findFileWithHash(
        index.listFilesFromAllIndexes(wheel.release().name()).stream()
            .filter(file -> file.filename().equals(wheel.filename()))
            .toList(),
        Hash.sha256(wheel.sha256()),
        wheel.filename());
  }

  /// Where an index states no hashes, only the content tells several files apart.
  private DistributionFile findFileWithHash(
      List<DistributionFile> files, Hash hash, String fileDescription) {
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
        .orElseThrow(() -> AsamanException.notFound(fileDescription, index.describeLocations()))
        .withHash(hash);
  }

  /// The content of a published wheel.
  public Digest download(WheelToVerify.Published wheel) {
    return store
        .findBySha256(wheel.sha256())
        .orElseGet(() -> download(wheel.release().name(), findWheelFile(wheel)));
  }

  /// The SHA-256 of the hosted wheel of a file's name, if there is one.
  public Optional<String> findPublishedSha256(WheelName name) {
    return index.listFiles(name.name()).stream()
        .filter(file -> file.filename().equals(name.fileName()))
        .findFirst()
        .map(file -> file.sha256().orElseGet(() -> download(name.name(), file).hash()));
  }

  /// The SHA-256 that a wheel on disk must have. Before its upload, that is its own.
  public Optional<String> findExpectedSha256(WheelToVerify.OnDisk wheel) {
    return wheel.sdist().isPresent()
        ? Optional.of(wheel.digest().hash())
        : findPublishedSha256(wheel.name());
  }

  /// Who published a wheel; empty if the index does not list it.
  public Optional<WheelPublisherIdentity> findPublisher(WheelName name) {
    return index
        .findProject(name.name())
        .flatMap(project ->
            project.files().stream()
                .filter(file -> file.filename().equals(name.fileName()))
                .findFirst()
                .map(file -> fetchPublisherIdentity(project, file)));
  }

  /// The published wheel with the same name and bytes; empty where the index cannot say so much.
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
      return Optional.empty(); // the rebuild meets the same, and reports it
    }
  }

  /// The hosted wheel of a file's name, if there is one, and the sdist of its release.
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
      if (!wheels.isEmpty() && e.problem() instanceof Problem.NotFound(_, String location, _, _)) {
        throw new AsamanException(new Problem.NotFound(Problem.NotFound.SDIST, location), e);
      }
      throw e;
    }
  }

  /// The wheel and the sdist that a recipe names.
  private WheelAndSdist findByRecipe(RebuildRecipe recipe) {
    List<DistributionFile> indexFiles = fetchProjectPage(ProjectName.of(recipe.name())).files();
    return new WheelAndSdist(
        Optional.of(requireOnIndex(recipe.wheel(), indexFiles)),
        requireOnIndex(recipe.sdist(), indexFiles),
        false);
  }

  /// Refuses a file that no index has: nothing shows that it is the project's.
  private static DistributionFile requireOnIndex(
      RebuildRecipe.PublishedFile file, List<DistributionFile> indexFiles) {
    Hash hash = Hash.sha256(file.sha256());
    if (indexFiles.stream()
        .noneMatch(indexFile ->
            indexFile.filename().equals(file.filename()) && indexFile.hashes().contains(hash))) {
      throw new AsamanException(
          new Problem.BadArchive(file.filename(), "", "is a file that the index does not have"));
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
                parseWheelName(file).map(WheelName::release).filter(release::equals).isPresent())
            .toList();
    Map<String, DistributionFile> wheelsByName = new HashMap<>();
    for (DistributionFile wheel : wheels) {
      DistributionFile duplicate = wheelsByName.putIfAbsent(wheel.filename(), wheel);
      if (duplicate != null && !duplicate.hashes().equals(wheel.hashes())) {
        throw AsamanException.badWheel(
            wheel.filename(), "is listed twice, with different hashes; do not install it");
      }
    }
    return wheels;
  }

  /// Empty for what is no wheel.
  private static Optional<WheelName> parseWheelName(DistributionFile file) {
    return WheelName.tryParse(file.filename());
  }

  static boolean isPure(DistributionFile file) {
    return parseWheelName(file).stream()
        .flatMap(name -> name.tags().stream())
        .allMatch(tag -> tag.isAnyPlatform() && tag.abi().equals("none"));
  }

  /// The content of a hosted wheel, fetched once and checked against the index's hash.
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
