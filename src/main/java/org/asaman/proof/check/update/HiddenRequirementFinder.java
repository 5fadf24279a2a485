package org.asaman.proof.check.update;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.repository.ReleaseRepositoryFinder;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.result.VerificationFinding;

/// Finds the packages that entered a project's lock only because a release's published metadata
/// requires them. A resolver reads that metadata, which may differ from the `METADATA` file of the
/// wheel that gets installed.
public final class HiddenRequirementFinder {
  public static final HiddenRequirementFinder NONE =
      new HiddenRequirementFinder(Set.of(), List.of(), List.of());

  /// A resolver may have read the requirements from any wheel of a release. This limit is enough,
  /// because most wheels of a release have the same requirements.
  private static final int MAX_READ_WHEELS = 50;

  private final List<Release> keptReleases;

  /// The names of the added packages that no wheel of the project requires.
  private final Supplier<Set<String>> unrequiredNames;

  /// @param addedPackages the packages that the project did not have in any version
  /// @param wheels the wheels that the project is about to install
  /// @param keptReleases the releases of those wheels that the project already used
  public HiddenRequirementFinder(
      Set<ProjectName> addedPackages, List<Path> wheels, List<Release> keptReleases) {
    this.keptReleases = keptReleases;
    this.unrequiredNames =
        new Lazy<>(() -> {
          Set<String> names =
              addedPackages.stream()
                  .map(ProjectName::value)
                  .collect(Collectors.toCollection(HashSet::new));
          wheels.stream()
              .takeWhile(_ -> !names.isEmpty())
              .flatMap(HiddenRequirementFinder::readRequiredNames)
              .forEach(names::remove);
          return names;
        });
  }

  private static Stream<String> readRequiredNames(Path file) {
    WheelName name = WheelName.of(file);
    try (WheelFileTree wheel = new WheelFileTree(name.fileName(), file)) {
      return parseRequiredNames(
          wheel
              .readMetadataFile(wheel.findDistInfoDirectory(name.release()) + "METADATA")
              .orElse(new byte[0]));
    }
  }

  private static Stream<String> parseRequiredNames(byte[] metadata) {
    return WheelDeclarations.parseRequirements(metadata)
        .map(requirement -> requirement.requiredPackage().name());
  }

  List<VerificationFinding> find(PackageUpdate update, PublishedDistributionFetcher fetcher)
      throws InterruptedException {
    Release release = update.release();
    String name = release.name().value();
    List<VerificationFinding> findings = new ArrayList<>();
    if (unrequiredNames.get().stream().anyMatch(other -> !other.equals(name))) {
      List<DistributionFile> files =
          Stream.concat(Stream.of(update.source()), listWheels(release, fetcher)).toList();
      readPublishedNames(release, files, fetcher).stream()
          .filter(other -> !other.equals(name) && unrequiredNames.get().contains(other))
          .map(other ->
              createFinding(
                  release,
                  other,
                  "requires " + other + " in its published metadata, but not in its wheel"))
          .forEach(findings::add);
    }
    // The requirement may also come from a wheel that was uploaded later, to a release that the
    // project already uses.
    if (unrequiredNames.get().contains(name)) {
      ParallelTasks.mapIo(
              keptReleases,
              kept ->
                  Optional.of(kept)
                      .filter(_ ->
                          mayHaveGainedWheel(fetcher.index().listFiles(kept))
                              && readPublishedNames(
                                      kept, listWheels(kept, fetcher).toList(), fetcher)
                                  .contains(name)))
          .stream()
          .flatMap(Optional::stream)
          .map(kept ->
              createFinding(
                  release,
                  kept.toString(),
                  "is required by the published metadata of "
                      + kept.displayName()
                      + ", but not by its wheel"))
          .forEach(findings::add);
    }
    return findings;
  }

  private static VerificationFinding createFinding(
      Release release, String other, String description) {
    return RiskyPackageUpdateDetector.createFinding(
        release,
        "",
        new RiskyWheelCapabilities.Ability(ReasonCode.DEPENDENCY.with(other), description));
  }

  /// Whether a release's files have different upload days, or include several pure wheels.
  private static boolean mayHaveGainedWheel(List<DistributionFile> files) {
    return files.stream()
                .flatMap(file -> file.uploadTime().stream())
                .map(time -> time.truncatedTo(ChronoUnit.DAYS))
                .distinct()
                .count()
            > 1
        || files.stream().filter(HiddenRequirementFinder::isPure).count() > 1;
  }

  private static boolean isPure(DistributionFile file) {
    return file.filename().endsWith("-any.whl");
  }

  /// Returns the wheels whose metadata to read. If the index has no separate metadata file for a
  /// wheel, the whole wheel must be downloaded. So of the platform wheels without such a file, this
  /// returns only the newest.
  private static Stream<DistributionFile> listWheels(
      Release release, PublishedDistributionFetcher fetcher) {
    Set<Object> seenKeys = new HashSet<>();
    return fetcher.index().listFiles(release).stream()
        .filter(DistributionFile::isWheel)
        .sorted(
            Comparator.comparing((DistributionFile file) -> file.uploadTime().orElse(Instant.MIN))
                .reversed())
        .filter(file ->
            file.metadataHash().isPresent()
                ? seenKeys.add(file.metadataHash().get())
                : isPure(file) || seenKeys.add("machine code"))
        .limit(MAX_READ_WHEELS);
  }

  private static Set<String> readPublishedNames(
      Release release, List<DistributionFile> files, PublishedDistributionFetcher fetcher) {
    ReleaseRepositoryFinder reader =
        new ReleaseRepositoryFinder(
            fetcher.index(), fetcher.store(), new GitHostAllowlist(List.of()));
    Set<String> names = new TreeSet<>();
    for (DistributionFile file : files) {
      try {
        parseRequiredNames(reader.fetchMetadata(release.name(), file)).forEach(names::add);
      } catch (AsamanException e) {
        // A resolver cannot have used a file that is unreadable.
        e.rethrowIfTransient();
      }
    }
    return names;
  }
}
