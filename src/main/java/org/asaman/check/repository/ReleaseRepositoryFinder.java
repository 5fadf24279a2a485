package org.asaman.check.repository;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexProjectPage;
import org.asaman.host.index.PackageIndexClient;

/// Reads from an index which Git repository a release names. It contacts no code host.
public record ReleaseRepositoryFinder(
    PackageIndexClient index, DiskCacheStore store, GitHostAllowlist allowedHosts) {
  private static final int MAX_METADATA_BYTES = 8 << 20;
  private static final int MAX_SEARCHED_RELEASES = 10;

  /// The largest file that [#find] downloads only to read its metadata.
  private static final long MAX_DOWNLOAD_BYTES = 32L << 20;

  /// A repository as the uploader declared it. Nothing confirms that claim.
  ///
  /// @param url an HTTPS URL on an allowed host, without credentials or control characters
  /// @param commit the commit that the release's attestation names, in hex
  public record Repository(String url, Optional<String> commit) {}

  /// Returns the repository that the best wheel of a release names, or else its sdist.
  ///
  /// @param files the files of one release
  public Optional<Repository> find(ProjectName project, List<DistributionFile> files) {
    Optional<DistributionFile> wheel =
        files.stream()
            .filter(file -> file.isWheel() && (isSmall(file) || file.metadataHash().isPresent()))
            .min(
                Comparator.comparing((DistributionFile file) -> file.metadataHash().isEmpty())
                    .thenComparingLong(file -> file.size().orElse(0)));
    return wheel
        .flatMap(file -> find(project, file))
        .or(() ->
            files.stream()
                .filter(file -> !file.isWheel())
                .findFirst()
                .flatMap(file -> find(project, file)));
  }

  /// A wheel with machine code may have gigabytes, so its size must be known.
  private static boolean isSmall(DistributionFile file) {
    return file.size().isPresent()
        ? file.size().getAsLong() <= MAX_DOWNLOAD_BYTES
        : !file.isWheel() || ArchiveFileExtensions.isPureWheel(file.filename());
  }

  private Optional<Repository> find(ProjectName project, DistributionFile file) {
    if (!isSmall(file)
        && ExceptionTranslator.tryFind(() -> index.fetchMetadata(file, MAX_METADATA_BYTES))
            .isEmpty()) {
      return Optional.empty();
    }
    // If the two differ, prefer the metadata: an attestation may name a repository that only
    // builds the wheels.
    return ExceptionTranslator.tryFind(() ->
        DeclaredSourceRepository.findDeclaredRepositories(
                index.fetchAttestation(file, _ -> {}), loadUrlFields(project, file), allowedHosts)
            .reversed()
            .stream()
            .findFirst()
            .map(claim -> new Repository(claim.remote().url(), claim.attestedCommit())));
  }

  /// Returns the repositories in the attestation and the metadata of an sdist or wheel. Returns
  /// none if the file is malformed.
  public RepositoryClaims readClaims(ProjectName project, DistributionFile file) {
    return readClaims(project, file, () -> fetchMetadata(project, file));
  }

  /// Returns the repositories in the attestation and the metadata of an sdist or wheel.
  ///
  /// @param metadata reads the file's `METADATA` or `PKG-INFO`
  public RepositoryClaims readClaims(
      ProjectName project, DistributionFile file, Supplier<byte[]> metadata) {
    return readUnlessMalformed(() ->
        RepositoryClaims.read(
            index.fetchAttestation(file, _ -> {}),
            loadUrlFields(project, file, metadata),
            allowedHosts));
  }

  private static RepositoryClaims readUnlessMalformed(Supplier<RepositoryClaims> reader) {
    try {
      return reader.get();
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.BadArchive || e.problem() instanceof Problem.BadWheel) {
        return RepositoryClaims.NONE;
      }
      throw e;
    }
  }

  /// Returns the repository in the metadata of a local wheel.
  public RepositoryClaims readClaims(ProjectName project, SdistOrWheelWithGitBlobIds wheel) {
    return RepositoryClaims.read(
        Optional.empty(),
        PackageMetadataHeaders.parse(extractUrlFields(project, wheel.readMetadataBytes())),
        allowedHosts);
  }

  /// Returns a distribution's `Project-URL`, `Home-page` and `Download-URL` metadata fields. The
  /// result is cached.
  PackageMetadataHeaders loadUrlFields(ProjectName project, DistributionFile file) {
    return loadUrlFields(project, file, () -> fetchMetadata(project, file));
  }

  private PackageMetadataHeaders loadUrlFields(
      ProjectName project, DistributionFile file, Supplier<byte[]> metadata) {
    Optional<Digest> cacheKey =
        file.sha256()
            .map(hash -> Digest.ofUtf8("links of a release 4 " + hash + allowedHosts.extraHosts()));
    return PackageMetadataHeaders.parse(
        cacheKey
            .flatMap(store::findValue)
            .orElseGet(() -> {
              byte[] fields = extractUrlFields(project, metadata.get());
              cacheKey.ifPresent(digest -> store.putValue(digest, fields));
              return fields;
            }));
  }

  private byte[] extractUrlFields(ProjectName project, byte[] metadata) {
    PackageMetadataHeaders headers = PackageMetadataHeaders.parse(metadata);
    // If the URL fields contain no repository, treat a repository link in the description as the
    // home page.
    String homePageFromDescription =
        DeclaredSourceRepository.findInDescription(
                new String(metadata, UTF_8), project, allowedHosts)
            .filter(_ -> RepositoryClaims.read(Optional.empty(), headers, allowedHosts).isEmpty())
            .map(url -> "Home-page: " + url + "\n")
            .orElse("");
    return Stream.of("Project-URL", "Home-page", "Download-URL")
        .flatMap(field ->
            headers.values(field).stream()
                .filter(value -> !value.contains("\n"))
                .map(value -> field + ": " + value + "\n"))
        .collect(Collectors.joining("", "", homePageFromDescription))
        .getBytes(UTF_8);
  }

  /// Returns a wheel's `METADATA` or an sdist's `PKG-INFO`.
  public byte[] fetchMetadata(ProjectName project, DistributionFile file) {
    return index
        .fetchMetadata(file, MAX_METADATA_BYTES)
        .orElseGet(() -> {
          Path archive = store.verifiedPath(index.downloadPinned(project, file, store));
          Optional<byte[]> pkgInfo =
              file.isWheel() ? Optional.empty() : readPkgInfo(file.filename(), archive);
          if (pkgInfo.isPresent()) {
            return pkgInfo.get();
          }
          try (SdistOrWheelWithGitBlobIds files =
              SdistOrWheelWithGitBlobIds.read(file.filename(), archive, store)) {
            return files.readMetadataBytes();
          }
        });
  }

  /// Returns the repository of the newest earlier release that declares one.
  ///
  /// @param cutoff files uploaded after this time are ignored
  RepositoryClaims findInEarlierReleases(
      Release release, Instant cutoff, Predicate<DistributionFile> filter) {
    return RepositoryClaims.of(
        listOneFilePerEarlierRelease(release, Optional.of(cutoff)).stream()
            .filter(file -> file.uploadTime().isPresent())
            .limit(MAX_SEARCHED_RELEASES)
            .filter(filter)
            .map(file ->
                RepositoryClaims.read(
                    Optional.empty(), loadUrlFields(release.name(), file), allowedHosts))
            .filter(claims -> !claims.isEmpty())
            .limit(1)
            .flatMap(claims -> claims.remotes().stream())
            .map(
                remote -> new DeclaredSourceRepository(remote, RepositoryUrlSource.EARLIER_RELEASE))
            .toList());
  }

  /// Like [#findInEarlierReleases], but skips files that would need a large download, and returns
  /// no repository on meeting a malformed file.
  public RepositoryClaims findInSmallEarlierReleases(Release release, Instant cutoff) {
    return readUnlessMalformed(() ->
        findInEarlierReleases(
            release, cutoff, file -> isSmall(file) || file.metadataHash().isPresent()));
  }

  /// Returns one sdist or wheel from which to read the metadata of each earlier release, newest
  /// first.
  List<DistributionFile> listOneFilePerEarlierRelease(
      Release release, Optional<Instant> uploadTime) {
    // Prefer files from a release's first upload day, because later additions are less trustworthy.
    // Then prefer the cheapest download.
    Comparator<DistributionFile> preferenceOrder =
        Comparator.comparing((DistributionFile file) ->
                file.uploadTime().orElse(Instant.EPOCH).truncatedTo(ChronoUnit.DAYS))
            .thenComparing(file -> file.metadataHash().isEmpty())
            .thenComparingLong(file -> file.size().orElse(file.isWheel() ? 0 : 1));
    SortedMap<Version, DistributionFile> filesByVersion = new TreeMap<>();
    index.removeVersionFilter(release.name());
    for (DistributionFile file :
        index.findProject(release.name()).map(IndexProjectPage::files).orElse(List.of())) {
      file.version(release.name())
          .filter(version -> !version.equals(release.version()))
          .filter(version ->
              uploadTime
                  .flatMap(time -> file.uploadTime().map(time::isAfter))
                  .orElseGet(() -> version.compareTo(release.version()) < 0))
          .ifPresent(version ->
              filesByVersion.merge(version, file, BinaryOperator.minBy(preferenceOrder)));
    }
    return filesByVersion.values().stream()
        .sorted(Comparator.comparing(file -> file.uploadTime().orElse(Instant.MIN)))
        .toList()
        .reversed();
  }

  private Optional<byte[]> readPkgInfo(String fileName, Path archive) {
    try (SdistFileTree sdist = SdistFileTree.read(fileName, archive, store)) {
      return sdist.readBytes("PKG-INFO").filter(_ -> !sdist.linkTargets().containsKey("PKG-INFO"));
    }
  }
}
