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
  public enum Kind {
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
  /// @param alsoNative whether the release has wheels with machine code too
  public record Files(
      Optional<DistributionFile> wheel, DistributionFile sdist, boolean alsoNative) {}

  /// The newest setuptools that had a wheel at a moment.
  public Optional<Version> setuptools(Instant moment) {
    return index.listFiles(SETUPTOOLS).stream()
        .filter(file -> file.isWheel() && file.yanked().isEmpty())
        .filter(file -> file.uploadTime().filter(moment::isAfter).isPresent())
        .flatMap(file -> file.version(SETUPTOOLS).stream())
        .filter(version -> !version.isPrerelease())
        .max(Comparator.naturalOrder())
        .or(() -> new ReleaseDateFinder(store, index).findNewestVersionAt(SETUPTOOLS, moment));
  }

  /// The newest earlier release that has a source distribution.
  public Optional<Version> lastSdistBefore(Release release) {
    return index.listFilesUnfiltered(release.name()).stream()
        .filter(file -> !file.isWheel())
        .flatMap(file -> file.version(release.name()).stream())
        .filter(version -> version.compareTo(release.version()) < 0)
        .max(Comparator.naturalOrder());
  }

  /// The wheel that is meant, if the index has it, and the sdist of its release.
  public Files find(WheelToVerify original) {
    return switch (original) {
      case WheelToVerify.Published published -> listed(published);
      case WheelToVerify.OnDisk onDisk ->
          onDisk
              .sdist()
              .map(sdist ->
                  new Files(
                      Optional.of(UnpublishedWheelSdistFinder.listed(onDisk.path(), store)),
                      sdist,
                      false))
              .orElseGet(() -> named(onDisk.name()));
      case WheelToVerify.ByRecipe byRecipe -> stated(byRecipe.recipe());
    };
  }

  /// The source distribution of a wheel, or the published wheel itself if its release has none.
  public DistributionFile sdistOrWheel(WheelToVerify original) {
    if (original instanceof WheelToVerify.Published wheel && wheel.source().isEmpty()) {
      return file(wheel);
    }
    try {
      return find(original).sdist();
    } catch (AsamanException e) {
      if (original instanceof WheelToVerify.OnDisk wheel
          && e.problem() instanceof Problem.NotFound) {
        return file(
            new WheelToVerify.Published(
                wheel.name().fileName(), wheel.digest().hash(), Optional.empty()));
      }
      throw e;
    }
  }

  private Files listed(WheelToVerify.Published wheel) {
    ProjectName name = wheel.release().name();
    Hash source =
        Hash.sha256(
            wheel
                .source()
                .orElseThrow(() ->
                    AsamanException.notFound(Problem.NotFound.SDIST, index.describeLocations())));
    List<DistributionFile> all = index.listFilesFromAllIndexes(name);
    String version = wheel.release().version().toString();
    VersionSpecifierSet pin =
        VersionSpecifierSet.pinnedTo(Version.parse(version.replaceFirst("\\+.*", "")));
    Predicate<DistributionFile> own = file -> file.version(name).filter(pin::contains).isPresent();
    return new Files(
        Optional.of(file(wheel)),
        withHash(
            all.stream()
                .filter(file -> !file.isWheel() && file.mayHaveAnyHash(List.of(source)))
                .filter(own)
                .toList(),
            source,
            "source distribution"),
        !all.stream().filter(own).allMatch(PublishedDistributionFetcher::isPure));
  }

  public DistributionFile file(WheelToVerify.Published wheel) {
    return withHash(
        index.listFilesFromAllIndexes(wheel.release().name()).stream()
            .filter(file -> file.filename().equals(wheel.filename()))
            .toList(),
        Hash.sha256(wheel.sha256()),
        wheel.filename());
  }

  /// Where an index states no hashes, only the content tells several files apart.
  private DistributionFile withHash(List<DistributionFile> files, Hash hash, String what) {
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
        .orElseThrow(() -> AsamanException.notFound(what, index.describeLocations()))
        .withHash(hash);
  }

  /// The content of a published wheel.
  public Digest fetch(WheelToVerify.Published wheel) {
    return store
        .findBySha256(wheel.sha256())
        .orElseGet(() -> fetch(wheel.release().name(), file(wheel)));
  }

  /// The SHA-256 of the hosted wheel of a file's name, if there is one.
  public Optional<String> sha256(WheelName name) {
    return index.listFiles(name.name()).stream()
        .filter(file -> file.filename().equals(name.fileName()))
        .findFirst()
        .map(file -> file.sha256().orElseGet(() -> fetch(name.name(), file).hash()));
  }

  /// The SHA-256 that a wheel on disk must have. Before its upload, that is its own.
  public Optional<String> sha256(WheelToVerify.OnDisk wheel) {
    return wheel.sdist().isPresent() ? Optional.of(wheel.digest().hash()) : sha256(wheel.name());
  }

  /// Who published a wheel; empty if the index does not list it.
  public Optional<WheelPublisherIdentity> publisher(WheelName name) {
    return index
        .findProject(name.name())
        .flatMap(project ->
            project.files().stream()
                .filter(file -> file.filename().equals(name.fileName()))
                .findFirst()
                .map(file -> publisher(project, file)));
  }

  /// The published wheel with the same name and bytes; empty where the index cannot say so much.
  public Optional<WheelToVerify.Published> published(WheelToVerify original) {
    if (original instanceof WheelToVerify.Published published) {
      return Optional.of(published);
    }
    try {
      Files files = find(original);
      String sha256 =
          original instanceof WheelToVerify.OnDisk file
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
  private Files named(WheelName name) {
    Release release = name.release();
    List<DistributionFile> wheels = wheels(release);
    Optional<DistributionFile> wheel =
        wheels.stream().filter(file -> file.filename().equals(name.fileName())).findFirst();
    try {
      SdistCandidate sdist =
          new SdistFinder(index)
              .findPinned(release.name(), release.version(), List.of())
              .getFirst();
      boolean alsoNative = wheels.stream().anyMatch(file -> !isPure(file));
      return new Files(wheel, sdist.file(), alsoNative);
    } catch (AsamanException e) {
      if (!wheels.isEmpty() && e.problem() instanceof Problem.NotFound(_, String where, _, _)) {
        throw new AsamanException(new Problem.NotFound(Problem.NotFound.SDIST, where), e);
      }
      throw e;
    }
  }

  /// The wheel and the sdist that a recipe names.
  private Files stated(RebuildRecipe recipe) {
    List<DistributionFile> known = project(ProjectName.of(recipe.name())).files();
    return new Files(
        Optional.of(stated(recipe.wheel(), known)), stated(recipe.sdist(), known), false);
  }

  /// Refuses a file that no index has: nothing shows that it is the project's.
  private static DistributionFile stated(
      RebuildRecipe.ListedFile file, List<DistributionFile> known) {
    Hash hash = Hash.sha256(file.sha256());
    if (known.stream()
        .noneMatch(one -> one.filename().equals(file.filename()) && one.hashes().contains(hash))) {
      throw new AsamanException(
          new Problem.BadArchive(file.filename(), "", "is a file that the index does not have"));
    }
    URI url = PackageIndexClient.sanitizeUntrustedUrl(file.url());
    return new DistributionFile(file.filename(), url, List.of(hash));
  }

  private IndexProjectPage project(ProjectName name) {
    index.requireNotQuarantined(name);
    return index
        .findProject(name)
        .orElseThrow(() ->
            AsamanException.notFound(
                name.value(),
                "in the index",
                Hint.of("check its name and which index is configured")));
  }

  private List<DistributionFile> wheels(Release release) {
    List<DistributionFile> wheels =
        project(release.name()).files().stream()
            .filter(file -> name(file).map(WheelName::release).filter(release::equals).isPresent())
            .toList();
    Map<String, DistributionFile> known = new HashMap<>();
    for (DistributionFile wheel : wheels) {
      DistributionFile other = known.putIfAbsent(wheel.filename(), wheel);
      if (other != null && !other.hashes().equals(wheel.hashes())) {
        throw AsamanException.badWheel(
            wheel.filename(), "is listed twice, with different hashes; do not install it");
      }
    }
    return wheels;
  }

  /// Empty for what is no wheel.
  private static Optional<WheelName> name(DistributionFile file) {
    return WheelName.tryParse(file.filename());
  }

  static boolean isPure(DistributionFile file) {
    return name(file).stream()
        .flatMap(name -> name.tags().stream())
        .allMatch(tag -> tag.isAnyPlatform() && tag.abi().equals("none"));
  }

  /// The content of a hosted wheel, fetched once and checked against the index's hash.
  public Digest fetch(ProjectName project, DistributionFile wheel) {
    return index.downloadPinned(project, wheel, store);
  }

  private WheelPublisherIdentity publisher(IndexProjectPage project, DistributionFile file) {
    String name = index.fetchPublisher(file).orElse("");
    Instant uploaded = file.uploadTime().orElse(Instant.MAX);
    String before =
        project.files().stream()
            .filter(one -> one.uploadTime().filter(uploaded::isAfter).isPresent())
            .filter(one -> !one.version(project.name()).equals(file.version(project.name())))
            .max(Comparator.comparing(one -> one.uploadTime().orElseThrow()))
            .flatMap(index::fetchPublisher)
            .filter(other -> !other.equals(name))
            .orElse("");
    return new WheelPublisherIdentity(name, before);
  }
}
