package org.asaman.host.index;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.cache.DiskCacheStore;

/// Selects the sdist that satisfies a requirement, and downloads it.
public record SdistFinder(PackageIndexClient index) {
  /// The maximum number of sdists to download in search of one with the expected hash. A release
  /// normally has one or two, but a malicious index could list any number.
  private static final int MAX_DOWNLOADS = 10;

  private static final int MAX_NAMES_IN_MESSAGE = 5;

  private static final Comparator<SdistCandidate> BEST_FIRST =
      Comparator.comparing((SdistCandidate sdist) -> sdist.version(), Comparator.reverseOrder())
          .thenComparingInt(SdistCandidate::formatRank);

  /// Returns the sdists of `project==version` that have an expected hash, with the preferred
  /// archive format first. Searches `--find-links` before the index.
  ///
  /// If no hash matches, returns the sdists whose hash the index does not list. The caller must
  /// download those and check their hashes.
  public List<SdistCandidate> findPinned(ProjectName project, Version version, List<Hash> hashes) {
    List<DistributionFile> findLinksFiles = index.listFindLinksFiles(project);
    List<SdistCandidate> findLinksMatches =
        filterByHash(findSdists(findLinksFiles, project, version), hashes);
    if (!findLinksMatches.isEmpty()) {
      return findLinksMatches;
    }
    IndexProjectPage page = requireProject(project, VersionSpecifierSet.pinnedTo(version), hashes);
    List<SdistCandidate> sdists = findSdists(page.files(), project, version);
    List<SdistCandidate> hashMatches = filterByHash(sdists, hashes);
    List<SdistCandidate> candidates =
        hashMatches.isEmpty()
            ? sdists.stream().filter(sdist -> sdist.file().mayHaveAnyHash(hashes)).toList()
            : hashMatches;
    if (candidates.isEmpty()) {
      throw new AsamanException(explainMissingPin(page, version, sdists, hashes));
    }
    return candidates;
  }

  /// Returns the sdist that pip would choose for an unpinned requirement: the newest version that
  /// satisfies `specifier`. Skips yanked files and those that require another Python. Prereleases
  /// count only if requested, or if nothing else matches.
  public SdistCandidate selectBest(
      ProjectName project,
      VersionSpecifierSet specifier,
      PrereleaseMode prereleases,
      Version python,
      List<Hash> hashes) {
    IndexProjectPage page = requireProject(project, specifier, hashes);
    List<SdistCandidate> candidates =
        compatibleSdists(page, python, file -> file.mayHaveAnyHash(hashes));
    return pickBest(candidates, specifier, prereleases)
        .orElseThrow(() -> new AsamanException(explainNoMatch(page, specifier, candidates)));
  }

  /// Like [#selectBest], but ignores files uploaded at or after `cutoff`, and returns empty if
  /// nothing matches.
  public Optional<SdistCandidate> findNewestBefore(
      ProjectName project, VersionSpecifierSet specifier, Version python, Instant cutoff) {
    return index
        .findProject(project)
        .flatMap(page ->
            pickBest(
                compatibleSdists(
                    page, python, file -> file.uploadTime().map(cutoff::isAfter).orElse(true)),
                specifier,
                PrereleaseMode.IF_NEEDED));
  }

  private static List<SdistCandidate> compatibleSdists(
      IndexProjectPage page, Version python, Predicate<DistributionFile> filter) {
    return page.files().stream()
        .filter(file -> file.yanked().isEmpty() && file.supportsPython(python))
        .filter(filter)
        .flatMap(file -> SdistCandidate.of(file, page.name()).stream())
        .sorted(BEST_FIRST)
        .toList();
  }

  private static Optional<SdistCandidate> pickBest(
      List<SdistCandidate> sdists, VersionSpecifierSet specifier, PrereleaseMode prereleases) {
    return specifier
        .selectNewest(sdists.stream().map(SdistCandidate::version).toList(), prereleases)
        .flatMap(version -> filterByVersion(sdists, version).findFirst());
  }

  public record FetchedSdist(SdistCandidate sdist, Digest digest) {}

  /// Downloads up to [#MAX_DOWNLOADS] candidates in order, and returns the first that matches an
  /// expected hash.
  public FetchedSdist fetch(
      List<SdistCandidate> candidates, List<Hash> expectedHashes, DiskCacheStore store) {
    int lastIndex = Math.min(candidates.size(), MAX_DOWNLOADS) - 1;
    for (int i = 0; ; i++) {
      SdistCandidate sdist = candidates.get(i);
      try {
        return new FetchedSdist(sdist, index.download(sdist.file(), expectedHashes, store));
      } catch (AsamanException e) {
        if (i == lastIndex || !(e.problem() instanceof Problem.HashMismatch)) {
          throw e;
        }
      }
    }
  }

  private IndexProjectPage requireProject(
      ProjectName project, VersionSpecifierSet specifier, List<Hash> hashes) {
    return index
        .findProject(
            project,
            hashes,
            file ->
                !file.isWheel() && file.version(project).filter(specifier::contains).isPresent())
        .orElseThrow(() ->
            AsamanException.notFound(
                ReasonCode.UNKNOWN_PROJECT.with(project.value(), index.describeLocations()),
                project.value(),
                index.describeLocations(),
                Hint.of("check the package name and the index URL")));
  }

  private static List<SdistCandidate> findSdists(
      List<DistributionFile> files, ProjectName project, Version version) {
    Stream<SdistCandidate> sdists =
        files.stream().flatMap(file -> SdistCandidate.of(file, project).stream());
    return filterByVersion(sdists.toList(), version).sorted(BEST_FIRST).toList();
  }

  /// Returns the sdists that match `==version`. As in pip, `1.0` also matches `1.0+local`.
  private static Stream<SdistCandidate> filterByVersion(
      List<SdistCandidate> sdists, Version version) {
    VersionSpecifierSet pin = VersionSpecifierSet.pinnedTo(version);
    return sdists.stream().filter(sdist -> pin.contains(sdist.version()));
  }

  private static List<SdistCandidate> filterByHash(List<SdistCandidate> sdists, List<Hash> hashes) {
    return sdists.stream().filter(sdist -> sdist.file().hasAnyHash(hashes)).toList();
  }

  /// Returns true if a `requires-python` specifier allows the version. As in pip, an invalid
  /// specifier allows every version.
  public static boolean allowsPython(String requiresPython, Version python) {
    return ExceptionTranslator.tryParse(
            () -> VersionSpecifierSet.parse(requiresPython).contains(python))
        .orElse(true);
  }

  /// Returns the file names of the wheels that match a requirement. If the requirement already
  /// names its files, as an entry in `uv.lock` does, the index is not queried.
  public List<String> findWheelNames(RequirementLine line) {
    if (!line.files().isEmpty()
        || !(line.target() instanceof RequirementTarget.Named(Requirement requirement))) {
      return Stream.concat(
              line.target().fileName().stream(), line.files().stream().map(LockedFile::name))
          .filter(ArchiveFileExtensions::isWheel)
          .toList();
    }
    ProjectName name = requirement.name();
    Predicate<DistributionFile> isAllowed = file -> file.isWheel() && maySatisfy(file, name, line);
    List<DistributionFile> wheels =
        index.listFindLinksFiles(name).stream().filter(isAllowed).toList();
    if (wheels.isEmpty()) {
      wheels = index.listFiles(name, line.hashes(), isAllowed);
    }
    return wheels.stream().map(DistributionFile::filename).toList();
  }

  /// Returns true if the index or `--find-links` lists an sdist that may satisfy the requirement.
  public boolean hasSdistCandidate(ProjectName name, RequirementLine line) {
    Predicate<DistributionFile> isCandidate =
        file -> !file.isWheel() && maySatisfy(file, name, line);
    return index.listFindLinksFiles(name).stream().anyMatch(isCandidate)
        || !index.listFiles(name, line.hashes(), isCandidate).isEmpty();
  }

  private static boolean maySatisfy(DistributionFile file, ProjectName name, RequirementLine line) {
    return file.version(name).filter(line.target()::allows).isPresent()
        && file.mayHaveAnyHash(line.hashes());
  }

  /// Returns a hint that suggests `--only-binary` for a package that cannot be built.
  public static Hint onlyBinaryHint(String project) {
    return Hint.of("to use the published wheel instead, pass `--only-binary " + project + "`");
  }

  /// Returns an error that explains why no sdist was found for a pinned version. Either the version
  /// does not exist, or it has only wheels, or the hashes do not match.
  private Problem explainMissingPin(
      IndexProjectPage page,
      Version version,
      List<SdistCandidate> sdists,
      List<Hash> allowedHashes) {
    String subject = page.name().value() + " " + version;
    List<DistributionFile> wheels =
        page.files().stream()
            .filter(DistributionFile::isWheel)
            .filter(wheel -> wheel.version(page.name()).filter(version::equals).isPresent())
            .toList();
    if (sdists.isEmpty()) {
      return wheels.isEmpty()
          ? new Problem.NotFound(
                  subject,
                  page.location(),
                  index.withIndexHint(
                      page.name(), allowedHashes, Hint.of("check the version and the index URL")))
              .withReason(ReasonCode.UNKNOWN_VERSION.with(subject, page.location()))
          : Problem.NotFound.missingSdist(
                  subject,
                  page.location(),
                  index.withIndexHint(
                      page.name(), allowedHashes, onlyBinaryHint(page.name().value())))
              .withCause("this version has only wheels")
              .withReason(
                  ReasonCode.ONLY_WHEELS.with(page.name().value(), version, page.location()));
    }
    List<String> allowedWheels =
        wheels.stream()
            .filter(wheel -> wheel.hashes().stream().anyMatch(allowedHashes::contains))
            .map(DistributionFile::filename)
            .toList();
    DistributionFile bestSdist = sdists.getFirst().file();
    return allowedWheels.isEmpty()
        ? new Problem.HashMismatch(
            bestSdist.filename(),
            allowedHashes.stream().map(Hash::toString).toList(),
            String.join(", ", bestSdist.hashes().stream().map(Hash::toString).toList()))
        : Problem.NotFound.missingSdist(
                subject,
                page.location(),
                Hint.of("add the hash of " + bestSdist.filename() + " to the requirement"),
                onlyBinaryHint(page.name().value()))
            .withCause("your hashes match only " + joinTruncated(allowedWheels.stream()));
  }

  private static Problem explainNoMatch(
      IndexProjectPage page, VersionSpecifierSet specifier, List<SdistCandidate> candidates) {
    Stream<Version> versions =
        candidates.stream()
            .map(SdistCandidate::version)
            .distinct()
            .sorted(Comparator.reverseOrder());
    String name = page.name().value();
    String requirement = (name + " " + specifier).strip();
    return candidates.isEmpty()
        ? Problem.NotFound.missingSdist(
                requirement,
                page.location(),
                Hint.of("try another Python version"),
                Hint.of("if it has wheels, pass `--only-binary " + name + "` to use one"))
            .withCause("it has no sdist that this Python version can use")
        : Problem.NotFound.missingSdist(
            requirement,
            page.location(),
            Hint.of("require a version that has an sdist: " + joinTruncated(versions)));
  }

  private static String joinTruncated(Stream<?> items) {
    List<String> names = items.map(Object::toString).toList();
    String firstNames = String.join(", ", names.stream().limit(MAX_NAMES_IN_MESSAGE).toList());
    return names.size() > MAX_NAMES_IN_MESSAGE ? firstNames + ", …" : firstNames;
  }
}
