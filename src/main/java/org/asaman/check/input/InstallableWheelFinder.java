package org.asaman.check.input;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.SdistCandidate;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.python.PythonInterpreter;

/// Finds every wheel of a dependency that the lock file allows and that an installer could pick.
///
/// No single best wheel is chosen, because installers differ in how they rank wheels and treat
/// yanked files and `requires-python`.
///
/// @param includesAllPlatforms true to also find wheels for other platforms and Python versions
public record InstallableWheelFinder(
    DiskCacheStore store,
    PackageIndexClient indexClient,
    InstallableWheelNameMatcher nameMatcher,
    PublishedDistributionFetcher.WheelFilter wheelFilter,
    boolean includesAllPlatforms) {
  /// Creates a finder for the wheels that `python` can install.
  public InstallableWheelFinder(
      DiskCacheStore store,
      PackageIndexClient indexClient,
      PythonInterpreter python,
      PublishedDistributionFetcher.WheelFilter wheelFilter) {
    this(store, indexClient, new InstallableWheelNameMatcher(python), wheelFilter, false);
  }

  /// The wheels to verify for one dependency. If `wheels` and `missing` are both empty, an
  /// installer would build the sdist.
  ///
  /// @param leftOut the files that will not be verified, such as wheels for other platforms
  /// @param missing the files that should be verified but are not available from the index
  /// @param yanked the index's reason for each yanked wheel, keyed by file name
  public record WheelSelection(
      List<WheelToVerify.Published> wheels,
      List<VerificationScope.SkippedItem> leftOut,
      List<UnavailableDistributionFile> missing,
      Map<String, String> yanked) {
    static final WheelSelection NONE =
        new WheelSelection(List.of(), List.of(), List.of(), Map.of());

    /// Returns an error for each locked file to report as missing from the package index.
    public List<WheelVerificationResult> describeMissingFiles(Release release) {
      // If a wheel is missing, the release already gets an error, so a second error for the sdist
      // would be redundant.
      boolean lacksWheel = missing.stream().anyMatch(file -> file.filename().endsWith(".whl"));
      return missing.stream()
          .filter(file -> !lacksWheel || !DistributionFileId.isSdist(file.filename()))
          .map(file -> file.toUnknownResult(release))
          .toList();
    }

    /// Returns a copy in which every wheel is marked as skipped because of `no-binary`.
    public WheelSelection withAllWheelsSkipped() {
      return retain(_ -> false, VerificationScope.SkipReason.NO_BINARY);
    }

    /// Returns the names of the files that were left out for this reason.
    public List<String> listLeftOut(VerificationScope.SkipReason reason) {
      return leftOut.stream()
          .filter(item -> item.reason() == reason)
          .map(VerificationScope.SkippedItem::name)
          .toList();
    }

    /// Returns a copy with the wheels of `other` added, and removed from `leftOut`. The `missing`
    /// files of `other` are not added.
    WheelSelection add(WheelSelection other) {
      List<WheelToVerify.Published> allWheels =
          Stream.concat(wheels.stream(), other.wheels.stream()).distinct().toList();
      Set<String> names =
          allWheels.stream().map(WheelToVerify.Published::filename).collect(Collectors.toSet());
      Map<String, String> allYanked = new HashMap<>(other.yanked);
      allYanked.putAll(yanked);
      return new WheelSelection(
          allWheels,
          leftOut.stream().filter(item -> !names.contains(item.name())).toList(),
          missing,
          allYanked);
    }

    /// Returns a copy in which the wheels that fail `filter` are marked as skipped.
    WheelSelection retain(
        Predicate<WheelToVerify.Published> filter, VerificationScope.SkipReason reason) {
      return new WheelSelection(
          wheels.stream().filter(filter).toList(),
          Stream.concat(
                  leftOut.stream(),
                  wheels.stream()
                      .filter(filter.negate())
                      .map(wheel -> new VerificationScope.SkippedItem(reason, wheel.filename())))
              .toList(),
          missing,
          yanked);
    }
  }

  /// Selects which of a dependency's wheels to verify.
  ///
  /// @throws AsamanException if the release cannot be found, or if a file has a different hash on
  ///   the index than in the lock file
  public WheelSelection select(DependencyToVerify dependency) {
    return select(dependency, /* mustBeInstallable= */ true);
  }

  /// Like [#select], but returns no wheels instead of throwing if the release has only wheels for
  /// other platforms.
  WheelSelection selectOrNone(DependencyToVerify dependency) {
    return select(dependency, /* mustBeInstallable= */ false);
  }

  private WheelSelection select(DependencyToVerify dependency, boolean mustBeInstallable) {
    Release release = dependency.release();
    indexClient.requireNotQuarantined(release.name());
    Optional<LockedPackageIndex> unconfiguredIndex =
        dependency.index().filter(lockedIndex -> !isConfigured(release.name(), lockedIndex));
    List<DistributionFile> projectFiles = indexClient.listFilesFromAllIndexes(release.name());
    boolean isDescribedByLock = !dependency.files().isEmpty() || unconfiguredIndex.isPresent();
    List<DistributionFile> files =
        projectFiles.isEmpty() && isDescribedByLock
            ? List.of()
            : fillInHashes(filterByRelease(release, projectFiles), dependency);
    LockFileHashCheck hashCheck =
        LockFileHashCheck.check(
            dependency, files, nameMatcher, unconfiguredIndex, includesAllPlatforms);
    boolean hasAllLockedFiles = hashCheck.unavailableFiles().isEmpty();
    List<DistributionFile> permittedWheels =
        preferFilesWithLockedHash(
            files.stream()
                .filter(DistributionFile::isWheel)
                .filter(file -> hasAllLockedFiles || file.hasAnyHash(dependency.hashes()))
                .toList(),
            dependency);
    List<DistributionFile> candidateWheels = filterByKindAndPlatform(permittedWheels);
    List<DistributionFile> validWheels =
        candidateWheels.stream()
            .filter(wheel -> UnavailableDistributionFile.isValidName(wheel.filename()))
            .toList();
    if (hasAllLockedFiles
        && (mustBeInstallable ? candidateWheels : permittedWheels).isEmpty()
        && files.stream().allMatch(DistributionFile::isWheel)) {
      List<SdistCandidate> _ =
          new SdistFinder(indexClient).findPinned(release.name(), release.version(), List.of());
    }
    List<WheelToVerify.Published> wheels =
        validWheels.stream()
            .map(wheel -> toPublishedWheel(wheel, files, dependency))
            .distinct()
            .toList();
    Set<VerificationScope.SkippedItem> leftOut = new LinkedHashSet<>();
    permittedWheels.stream()
        .filter(wheel -> !candidateWheels.contains(wheel))
        .map(wheel -> new VerificationScope.SkippedItem(findSkipReason(wheel), wheel.filename()))
        .forEach(leftOut::add);
    hashCheck.listSkippedFiles(release).forEach(leftOut::add);
    findUncomparedSdists(validWheels, files, dependency).forEach(leftOut::add);
    List<UnavailableDistributionFile> missing = new ArrayList<>(hashCheck.unavailableFiles());
    Map<String, String> yanked = new HashMap<>();
    for (DistributionFile wheel : candidateWheels) {
      if (!validWheels.contains(wheel)) {
        List<Hash> hashes = List.of(Hash.sha256(resolveSha256(wheel)));
        missing.add(new UnavailableDistributionFile(wheel.filename(), hashes, Optional.empty()));
      } else if (wheel.yanked().isPresent()) {
        yanked.putIfAbsent(
            wheel.filename(), DisplayTextSanitizer.truncate(wheel.yanked().get(), 500));
      }
    }
    return new WheelSelection(wheels, List.copyOf(leftOut), missing, yanked);
  }

  private VerificationScope.SkipReason findSkipReason(DistributionFile wheel) {
    return includesAllPlatforms || nameMatcher.isInstallable(wheel)
        ? VerificationScope.SkipReason.KIND
        : VerificationScope.SkipReason.PLATFORM;
  }

  private WheelToVerify.Published toPublishedWheel(
      DistributionFile wheel, List<DistributionFile> files, DependencyToVerify dependency) {
    Release release = WheelName.parse(wheel.filename()).release();
    Optional<String> sdistSha256 =
        findSdist(release, files, dependency).flatMap(DistributionFile::sha256);
    Optional<Version> lastVersionWithSdist =
        sdistSha256.isPresent()
            ? Optional.empty()
            : new PublishedDistributionFetcher(store, indexClient)
                .findLastVersionWithSdistBefore(release);
    return new WheelToVerify.Published(
        wheel.filename(),
        resolveSha256(wheel),
        sdistSha256,
        lastVersionWithSdist.map(Version::toString),
        findLockedUploadTime(wheel, dependency));
  }

  /// Returns the sdists in the lock file that verification leaves unchecked, such as a `.zip` sdist
  /// when the release also has a `.tar.gz`.
  private static Stream<VerificationScope.SkippedItem> findUncomparedSdists(
      List<DistributionFile> wheels, List<DistributionFile> files, DependencyToVerify dependency) {
    // These sdists must be reported, because an installer may build any locked sdist when no wheel
    // is compatible.
    Set<DistributionFile> comparedSdists =
        wheels.stream()
            .flatMap(wheel ->
                findSdist(WheelName.parse(wheel.filename()).release(), files, dependency).stream())
            .collect(Collectors.toSet());
    return files.stream()
        .filter(
            file -> !wheels.isEmpty() && !file.isWheel() && file.hasAnyHash(dependency.hashes()))
        .filter(file ->
            SdistCandidate.of(file, dependency.release().name()).isPresent()
                && comparedSdists.stream().noneMatch(sdist -> sdist.sha256().equals(file.sha256())))
        .map(file ->
            new VerificationScope.SkippedItem(VerificationScope.SkipReason.SDIST, file.filename()));
  }

  public boolean isForOtherPlatform(WheelToVerify.Published wheel) {
    return nameMatcher.isForOtherPlatform(wheel.filename());
  }

  private boolean isConfigured(ProjectName project, LockedPackageIndex lockedIndex) {
    return lockedIndex.address().isEmpty()
        || indexClient.hasIndexAt(project, lockedIndex.toString());
  }

  private static Optional<Instant> findLockedUploadTime(
      DistributionFile wheel, DependencyToVerify dependency) {
    return dependency.files().stream()
        .filter(lockedFile ->
            wheel.uploadTime().isEmpty() && lockedFile.name().equals(wheel.filename()))
        .flatMap(lockedFile -> lockedFile.uploaded().stream())
        .findFirst();
  }

  /// Returns `indexFiles` with missing hashes filled in, so that the files can be matched against
  /// the lock file. May download files to hash them.
  private List<DistributionFile> fillInHashes(
      List<DistributionFile> indexFiles, DependencyToVerify dependency) {
    List<DistributionFile> files = new ArrayList<>(indexFiles);
    files.replaceAll(file ->
        !file.isWheel()
                || nameMatcher.isInstallable(file)
                || (wheelFilter == PublishedDistributionFetcher.WheelFilter.PURE
                    && PublishedDistributionFetcher.isPure(file))
                || (includesAllPlatforms && file.mayHaveAnyHash(dependency.hashes()))
            ? withComputedHashes(file, dependency)
            : file);
    // Download the remaining wheels, which will not be verified, only until every locked hash is
    // matched to a file.
    List<Hash> unmatchedHashes =
        new ArrayList<>(LockFileHashCheck.findUnmatchedBareHashes(dependency, files));
    for (int i = 0; i < files.size() && !unmatchedHashes.isEmpty(); i++) {
      if (files.get(i).mayHaveAnyHash(unmatchedHashes)) {
        files.set(i, withComputedHashes(files.get(i), dependency));
        unmatchedHashes.removeAll(files.get(i).hashes());
      }
    }
    return files;
  }

  /// Returns the files that an installer could pick for the dependency: its compatible wheels, or
  /// its sdist if there are none.
  public List<DistributionFile> listInstallableFiles(DependencyToVerify dependency) {
    Release release = dependency.release();
    // Search only the first index that has the project. A file is downloaded only if the index's
    // hashes are not enough to match it against the lock or requirements file.
    List<DistributionFile> files =
        filterByRelease(release, indexClient.listFiles(release.name())).stream()
            .filter(file -> !file.isWheel() || nameMatcher.isInstallable(file))
            .map(file ->
                dependency.listedAt().isPresent() ? withComputedHashes(file, dependency) : file)
            .toList();
    List<DistributionFile> wheels =
        preferFilesWithLockedHash(
            files.stream().filter(nameMatcher::isInstallable).toList(), dependency);
    return wheels.isEmpty() ? findSdist(release, files, dependency).stream().toList() : wheels;
  }

  /// Returns the files that belong to the release. Throws if the project has no files at all.
  private List<DistributionFile> filterByRelease(
      Release release, List<DistributionFile> projectFiles) {
    if (projectFiles.isEmpty()) {
      throw AsamanException.notFound(
          ReasonCode.PROJECT_WITHOUT_FILES.with(release.name().value()),
          release.name().value(),
          "in the index",
          Hint.of("check its name and which index is configured"));
    }
    return InstallableWheelNameMatcher.filterByRelease(release, projectFiles);
  }

  /// Returns the files whose hash is in the lock file, or all of `files` if there is no match.
  private static List<DistributionFile> preferFilesWithLockedHash(
      List<DistributionFile> files, DependencyToVerify dependency) {
    // For example, no wheel matches if only the sdist's hash is locked.
    List<DistributionFile> matchingFiles =
        files.stream().filter(file -> file.hasAnyHash(dependency.hashes())).toList();
    return matchingFiles.isEmpty() ? files : matchingFiles;
  }

  private List<DistributionFile> filterByKindAndPlatform(List<DistributionFile> wheels) {
    List<DistributionFile> wheelsOfKind = wheels.stream().filter(wheelFilter::accepts).toList();
    List<DistributionFile> installableWheels =
        wheelsOfKind.stream().filter(nameMatcher::isInstallable).toList();
    return includesAllPlatforms
            || (installableWheels.isEmpty()
                && wheelFilter == PublishedDistributionFetcher.WheelFilter.PURE)
        ? wheelsOfKind
        : installableWheels;
  }

  /// Returns the sdist that an installer would build for the dependency.
  public Optional<DistributionFile> findSdist(DependencyToVerify dependency) {
    Release release = dependency.release();
    return findSdist(
        release,
        filterByRelease(release, indexClient.listFilesFromAllIndexes(release.name())).stream()
            .filter(file -> !file.isWheel())
            .map(file -> withComputedHashes(file, dependency))
            .toList(),
        dependency);
  }

  /// Returns the sdist to compare the release's wheels with. Prefers an sdist whose hash is locked,
  /// and then one with exactly the release's version.
  private static Optional<DistributionFile> findSdist(
      Release release, List<DistributionFile> files, DependencyToVerify dependency) {
    return preferFilesWithLockedHash(
            files.stream().filter(file -> !file.isWheel()).toList(), dependency)
        .stream()
        .flatMap(file -> SdistCandidate.of(file, release.name()).stream())
        .min(
            Comparator.comparing(
                    (SdistCandidate sdist) -> !sdist.version().equals(release.version()))
                .thenComparingInt(SdistCandidate::formatRank))
        .map(SdistCandidate::file);
  }

  private String resolveSha256(DistributionFile file) {
    return file.sha256().orElseGet(() -> indexClient.download(file, List.of(), store).hash());
  }

  /// Returns `file` with a hash for every algorithm that the lock file uses. May download the file
  /// to hash it.
  private DistributionFile withComputedHashes(
      DistributionFile file, DependencyToVerify dependency) {
    Set<String> algorithms = new TreeSet<>(Set.of("sha256"));
    dependency.hashes().forEach(hash -> algorithms.add(hash.algorithm()));
    // The index may state a wrong hash. An installer could still download the wheel and accept it
    // because its real hash is locked.
    boolean isUnlistedWheel =
        file.isWheel() && dependency.files().isEmpty() && !file.hasAnyHash(dependency.hashes());
    if (!isUnlistedWheel
        && algorithms.size() == 1
        && file.hashes().stream()
                .filter(hash -> hash.algorithm().equals("sha256"))
                .distinct()
                .count()
            == 1) {
      return file;
    }
    Path content = download(file);
    file.hashes()
        .forEach(indexHash -> FileHasher.verify(file.filename(), content, List.of(indexHash)));
    DistributionFile hashedFile = file;
    for (Hash hash : FileHasher.hashFile(content, algorithms)) {
      hashedFile = hashedFile.withHash(hash);
    }
    return hashedFile;
  }

  InstallableWheelFinder withAllPlatforms(boolean enabled) {
    return new InstallableWheelFinder(store, indexClient, nameMatcher, wheelFilter, enabled);
  }

  /// Downloads a file into the cache if needed, and returns its path there.
  Path download(DistributionFile file) {
    return store.verifiedPath(indexClient.download(file, List.of(), store));
  }
}
