package org.asaman.check.update;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.repository.ReleaseRepositoryFinder;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.index.DistributionFile;

/// Reads the requirements that a resolver may have seen for a release, in the metadata of its sdist
/// or of any of its wheels.
record RequirementMetadataReader(PublishedDistributionFetcher fetcher, Release release) {
  /// Sorts first the file that an uploader is least likely to have added to a release later.
  static final Comparator<DistributionFile> OLDEST_WHEEL_FIRST =
      Comparator.comparing((DistributionFile file) -> !file.isWheel())
          .thenComparing(file -> file.uploadTime().orElse(Instant.MIN));

  /// Reads the requirements of a local wheel.
  static Stream<Requirement> readWheel(Release release, Path file) {
    return parseMetadata(readMetadata(release, file));
  }

  /// Reads the `METADATA` file of a local wheel.
  static byte[] readMetadata(Release release, Path file) {
    // A file in the cache is named after its hash.
    Release own =
        WheelName.tryParse(String.valueOf(file.getFileName()))
            .map(WheelName::release)
            .orElse(release);
    try (WheelFileTree wheel = new WheelFileTree(own.displayName(), file)) {
      return wheel
          .readMetadataFile(wheel.findDistInfoDirectory(own) + "METADATA")
          .orElse(new byte[0]);
    }
  }

  /// Reads the metadata of an update's wheel, or of its sdist if it has none.
  static byte[] readMetadata(PackageUpdate update, PublishedDistributionFetcher fetcher) {
    return update.origin() == PackageUpdate.WheelOrigin.UNBUILT
        ? new RequirementMetadataReader(fetcher, update.release()).fetchMetadata(update.source())
        : readMetadata(update.name().release(), update.wheel());
  }

  /// Returns the requirements in a release's metadata that apply to the target Python, with the
  /// extras that the project's `lines` request.
  static List<Requirement> select(
      byte[] metadata, Release release, List<RequirementLine> lines, Map<String, String> markers) {
    Set<String> extras =
        lines.stream()
            .filter(line -> line.allows(release))
            .flatMap(line -> line.target().extras().stream())
            .collect(Collectors.toSet());
    return WheelDeclarations.parseRequirements(metadata)
        .flatMap(declared -> Requirement.tryParseLeniently(declared.text()).stream())
        .filter(requirement ->
            ExceptionTranslator.tryParse(() -> requirement.appliesTo(markers, extras)).orElse(true))
        .toList();
  }

  byte[] fetchMetadata(DistributionFile file) {
    return new ReleaseRepositoryFinder(
            fetcher.index(), fetcher.store(), new GitHostAllowlist(List.of()))
        .fetchMetadata(release.name(), file);
  }

  /// Returns the union of the requirements of these files. If the index serves no separate metadata
  /// files, this downloads only the newest platform-specific wheel in full, and only the last bytes
  /// of the other platform-specific wheels.
  List<Requirement> read(Stream<DistributionFile> files) {

    Set<Hash> seenMetadata = new HashSet<>();
    Set<Requirement> requirements = new LinkedHashSet<>();
    int platformWheels = 0;
    for (DistributionFile file :
        files
            .sorted(
                Comparator.comparing(
                        (DistributionFile listed) -> listed.uploadTime().orElse(Instant.MIN))
                    .reversed())
            .toList()) {
      try {
        if (file.metadataHash().isEmpty()
            && file.isWheel()
            && !isPure(file)
            && ++platformWheels > 1) {
          fetcher
              .index()
              .summarizeWheel(file, fetcher.store())
              .flatMap(WheelContents::metadata)
              .ifPresent(
                  metadata -> parse(metadata.requirements().stream()).forEach(requirements::add));
        } else if (file.metadataHash().map(seenMetadata::add).orElse(true)) {
          parseMetadata(fetchMetadata(file)).forEach(requirements::add);
        }
      } catch (AsamanException e) {
        // A resolver cannot have used a file that is unreadable.
        e.rethrowIfTransient();
      }
    }
    return List.copyOf(requirements);
  }

  /// Returns the requirements of a locked file. If an sdist lists none, returns those of the
  /// release's earliest wheel, provided that it was uploaded at most a day after the sdist.
  List<Requirement> readLocked(DistributionFile locked, List<DistributionFile> files) {
    Optional<Instant> cutoff =
        files.stream()
            .filter(file ->
                !file.isWheel()
                    && (file.filename().equals(locked.filename())
                        || file.url().equals(locked.url())))
            .findFirst()
            .flatMap(DistributionFile::uploadTime)
            .map(time -> time.plus(1, ChronoUnit.DAYS));
    Optional<DistributionFile> firstWheel =
        files.stream()
            .filter(DistributionFile::isWheel)
            .filter(
                file -> cutoff.flatMap(time -> file.uploadTime().filter(time::isAfter)).isPresent())
            .min(Comparator.comparing(file -> file.uploadTime().orElseThrow()));
    List<Requirement> requirements = read(Stream.of(locked));
    return requirements.isEmpty() ? read(firstWheel.stream()) : requirements;
  }

  /// Whether a wheel may have been added to the release later: its files were uploaded on different
  /// days, or it has several pure wheels.
  static boolean mayHaveGainedWheel(List<DistributionFile> files) {
    return files.stream()
                .flatMap(file -> file.uploadTime().stream())
                .map(time -> time.truncatedTo(ChronoUnit.DAYS))
                .distinct()
                .count()
            > 1
        || files.stream().filter(RequirementMetadataReader::isPure).count() > 1;
  }

  private static boolean isPure(DistributionFile file) {
    return ArchiveFileExtensions.isPureWheel(file.filename());
  }

  private static Stream<Requirement> parseMetadata(byte[] metadata) {
    return parse(WheelDeclarations.parseRequirements(metadata).map(DeclaredRequirement::text));
  }

  /// Parses requirements without their version specifiers.
  private static Stream<Requirement> parse(Stream<String> lines) {
    return lines.flatMap(line -> Requirement.tryParseWithoutSpecifier(line).stream());
  }
}
