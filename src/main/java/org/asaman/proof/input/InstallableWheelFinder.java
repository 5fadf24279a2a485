package org.asaman.proof.input;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.SdistCandidate;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.VerificationCoverage;

/// Finds every wheel of a dependency that the input permits and that an installer could take.
///
/// Installers rank wheels differently, and differ on yanked files and `requires-python`. So nothing
/// is ranked here.
public record InstallableWheelFinder(
    DiskCacheStore store,
    PackageIndexClient index,
    InstallableWheelNameMatcher names,
    PublishedDistributionFetcher.Kind kind,
    boolean allPlatforms) {
  public InstallableWheelFinder(
      DiskCacheStore store,
      PackageIndexClient index,
      PythonInterpreter python,
      PublishedDistributionFetcher.Kind kind) {
    this(store, index, python, kind, false);
  }

  /// @param allPlatforms whether installers on other systems and for other Pythons count too
  public InstallableWheelFinder(
      DiskCacheStore store,
      PackageIndexClient index,
      PythonInterpreter python,
      PublishedDistributionFetcher.Kind kind,
      boolean allPlatforms) {
    this(store, index, new InstallableWheelNameMatcher(python), kind, allPlatforms);
  }

  /// The wheels of one dependency. If there are none and none is missing, an installer builds its
  /// source distribution.
  ///
  /// @param yanked the index's reason, by the name of the wheel
  public record Selected(
      List<WheelToVerify.Published> wheels,
      List<VerificationCoverage.LeftOut> leftOut,
      List<UnavailableDistributionFile> missing,
      Map<String, String> yanked) {
    /// The same for an installer that takes no wheel of it.
    public Selected withoutWheels() {
      return new Selected(
          List.of(),
          Stream.concat(
                  leftOut.stream(),
                  wheels.stream()
                      .map(wheel ->
                          new VerificationCoverage.LeftOut(
                              VerificationCoverage.Reason.NO_BINARY, wheel.filename())))
              .toList(),
          missing,
          Map.of());
    }
  }

  /// Fails if the index contradicts the input, or lacks a release that no lock describes.
  public Selected select(DependencyToVerify dependency) {
    Release release = dependency.release();
    index.requireNotQuarantined(release.name());
    Optional<LockedPackageIndex> elsewhere =
        dependency.index().filter(named -> !isConfigured(release.name(), named));
    List<DistributionFile> all = index.listFilesFromAllIndexes(release.name());
    boolean described = !dependency.files().isEmpty() || elsewhere.isPresent();
    List<DistributionFile> files =
        all.isEmpty() && described ? List.of() : withHashes(ofRelease(release, all), dependency);
    LockHashesAgainstIndexCheck binding =
        LockHashesAgainstIndexCheck.of(dependency, files, names, elsewhere, allPlatforms);
    boolean complete = binding.missing().isEmpty();
    List<DistributionFile> permitted =
        permitted(
            files.stream()
                .filter(DistributionFile::isWheel)
                .filter(file -> complete || file.hasAnyHash(dependency.hashes()))
                .toList(),
            dependency);
    List<DistributionFile> taken = chosen(permitted);
    List<DistributionFile> chosen =
        taken.stream()
            .filter(wheel -> UnavailableDistributionFile.isValidName(wheel.filename()))
            .toList();
    if (complete && taken.isEmpty() && files.stream().allMatch(DistributionFile::isWheel)) {
      List<SdistCandidate> _ =
          new SdistFinder(index).findPinned(release.name(), release.version(), List.of());
    }
    return new Selected(
        chosen.stream().map(wheel -> published(wheel, files, dependency)).distinct().toList(),
        Stream.concat(
                permitted.stream()
                    .filter(wheel -> !taken.contains(wheel))
                    .map(wheel ->
                        new VerificationCoverage.LeftOut(
                            names.isVariant(wheel.filename())
                                ? VerificationCoverage.Reason.VARIANT
                                : allPlatforms || names.isInstallable(wheel)
                                    ? VerificationCoverage.Reason.KIND
                                    : VerificationCoverage.Reason.PLATFORM,
                            wheel.filename())),
                Stream.concat(binding.leftOut(release), otherSources(chosen, files, dependency)))
            .distinct()
            .toList(),
        Stream.concat(
                binding.missing().stream(),
                taken.stream()
                    .filter(wheel -> !chosen.contains(wheel))
                    .map(wheel ->
                        new UnavailableDistributionFile(
                            wheel.filename(),
                            List.of(Hash.sha256(sha256(wheel))),
                            Optional.empty())))
            .toList(),
        chosen.stream()
            .filter(wheel -> wheel.yanked().isPresent())
            .collect(
                Collectors.toMap(
                    DistributionFile::filename,
                    wheel -> DisplayTextSanitizer.truncate(wheel.yanked().orElseThrow(), 500),
                    (first, _) -> first)));
  }

  private WheelToVerify.Published published(
      DistributionFile wheel, List<DistributionFile> files, DependencyToVerify dependency) {
    Release release = name(wheel).release();
    Optional<String> source = source(release, files, dependency).flatMap(DistributionFile::sha256);
    Optional<Version> earlier =
        source.isPresent()
            ? Optional.empty()
            : new PublishedDistributionFetcher(store, index).lastSdistBefore(release);
    return new WheelToVerify.Published(
        wheel.filename(),
        sha256(wheel),
        source,
        earlier.map(Version::toString),
        lockedTime(wheel, dependency));
  }

  /// An installer may build any permitted source distribution where no wheel fits.
  private static Stream<VerificationCoverage.LeftOut> otherSources(
      List<DistributionFile> wheels, List<DistributionFile> files, DependencyToVerify dependency) {
    Set<DistributionFile> compared =
        wheels.stream()
            .flatMap(wheel -> source(name(wheel).release(), files, dependency).stream())
            .collect(Collectors.toSet());
    return files.stream()
        .filter(
            file -> !wheels.isEmpty() && !file.isWheel() && file.hasAnyHash(dependency.hashes()))
        .filter(file ->
            SdistCandidate.of(file, dependency.release().name()).isPresent()
                && compared.stream().noneMatch(one -> one.sha256().equals(file.sha256())))
        .map(file ->
            new VerificationCoverage.LeftOut(VerificationCoverage.Reason.SDIST, file.filename()));
  }

  public boolean isForOtherPlatform(WheelToVerify.Published wheel) {
    return names.isForOtherPlatform(wheel.filename());
  }

  private boolean isConfigured(ProjectName project, LockedPackageIndex named) {
    return named.address().isEmpty() || index.hasIndexAt(project, named.toString());
  }

  private static Optional<Instant> lockedTime(
      DistributionFile wheel, DependencyToVerify dependency) {
    return dependency.files().stream()
        .filter(locked -> wheel.uploadTime().isEmpty() && locked.name().equals(wheel.filename()))
        .flatMap(locked -> locked.uploaded().stream())
        .findFirst();
  }

  /// Downloads wheels of other platforms only while they may explain a listed hash.
  private List<DistributionFile> withHashes(
      List<DistributionFile> listed, DependencyToVerify dependency) {
    List<DistributionFile> files = new ArrayList<>(listed);
    files.replaceAll(file ->
        !file.isWheel()
                || names.isInstallable(file)
                || (kind == PublishedDistributionFetcher.Kind.PURE
                    && PublishedDistributionFetcher.isPure(file))
                || (allPlatforms && file.mayHaveAnyHash(dependency.hashes()))
            ? hashed(file, dependency)
            : file);
    List<Hash> open = new ArrayList<>(LockHashesAgainstIndexCheck.unexplained(dependency, files));
    for (int i = 0; i < files.size() && !open.isEmpty(); i++) {
      if (files.get(i).mayHaveAnyHash(open)) {
        files.set(i, hashed(files.get(i), dependency));
        open.removeAll(files.get(i).hashes());
      }
    }
    return files;
  }

  /// The same wheels by the first index's word alone or, if there are none, the source
  /// distribution. Downloads only for a line of an input, where the stated hashes do not suffice.
  public List<DistributionFile> listed(DependencyToVerify dependency) {
    Release release = dependency.release();
    List<DistributionFile> files =
        ofRelease(release, index.listFiles(release.name())).stream()
            .filter(file -> !file.isWheel() || names.isInstallable(file))
            .map(file -> dependency.listedAt().isPresent() ? hashed(file, dependency) : file)
            .toList();
    List<DistributionFile> wheels =
        permitted(files.stream().filter(names::isInstallable).toList(), dependency);
    return wheels.isEmpty() ? source(release, files, dependency).stream().toList() : wheels;
  }

  /// `==1.0` also permits `1.0+local`.
  private List<DistributionFile> ofRelease(Release release, List<DistributionFile> files) {
    if (files.isEmpty()) {
      throw AsamanException.notFound(
          release.name().value(),
          "in the index",
          Hint.of("check its name and which index is configured"));
    }
    VersionSpecifierSet pin = VersionSpecifierSet.pinnedTo(release.version());
    return files.stream()
        .filter(file ->
            InstallableWheelNameMatcher.version(file, release.name())
                .filter(pin::contains)
                .isPresent())
        .toList();
  }

  /// An input that lists none of these files says nothing about them, as one with only the hashes
  /// of sources.
  private static List<DistributionFile> permitted(
      List<DistributionFile> files, DependencyToVerify dependency) {
    List<DistributionFile> listed =
        files.stream().filter(file -> file.hasAnyHash(dependency.hashes())).toList();
    return listed.isEmpty() ? files : listed;
  }

  private List<DistributionFile> chosen(List<DistributionFile> wheels) {
    List<DistributionFile> meant =
        wheels.stream()
            .filter(wheel -> !names.isVariant(wheel.filename()))
            .filter(wheel ->
                kind == PublishedDistributionFetcher.Kind.BEST
                    || PublishedDistributionFetcher.isPure(wheel)
                        == (kind == PublishedDistributionFetcher.Kind.PURE))
            .toList();
    List<DistributionFile> installable = meant.stream().filter(names::isInstallable).toList();
    return allPlatforms || (installable.isEmpty() && kind == PublishedDistributionFetcher.Kind.PURE)
        ? meant
        : installable;
  }

  /// The locked source distribution, if the input locks one; that of the wheel's own version comes
  /// first.
  private static Optional<DistributionFile> source(
      Release release, List<DistributionFile> files, DependencyToVerify dependency) {
    return permitted(files.stream().filter(file -> !file.isWheel()).toList(), dependency).stream()
        .flatMap(file -> SdistCandidate.of(file, release.name()).stream())
        .min(
            Comparator.comparing(
                    (SdistCandidate sdist) -> !sdist.version().equals(release.version()))
                .thenComparingInt(SdistCandidate::formatRank))
        .map(SdistCandidate::file);
  }

  private static WheelName name(DistributionFile wheel) {
    return WheelName.parse(wheel.filename());
  }

  private String sha256(DistributionFile file) {
    return file.sha256().orElseGet(() -> index.download(file, List.of(), store).hash());
  }

  /// Downloads and hashes a file, unless one stated SHA-256 decides whether the input permits it.
  private DistributionFile hashed(DistributionFile file, DependencyToVerify dependency) {
    Set<String> algorithms = new TreeSet<>(Set.of("sha256"));
    dependency.hashes().forEach(hash -> algorithms.add(hash.algorithm()));
    // Installers may download a wheel whose stated hash is not listed, and accept it by its bytes.
    boolean unlisted =
        file.isWheel() && dependency.files().isEmpty() && !file.hasAnyHash(dependency.hashes());
    if (!unlisted
        && algorithms.size() == 1
        && file.hashes().stream()
                .filter(hash -> hash.algorithm().equals("sha256"))
                .distinct()
                .count()
            == 1) {
      return file;
    }
    Path content = store.verifiedPath(index.download(file, List.of(), store));
    file.hashes().forEach(stated -> FileHasher.verify(file.filename(), content, List.of(stated)));
    DistributionFile known = file;
    for (Hash hash : FileHasher.hashFile(content, algorithms)) {
      known = known.withHash(hash);
    }
    return known;
  }
}
