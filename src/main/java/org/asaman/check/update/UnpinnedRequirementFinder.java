package org.asaman.check.update;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;
import org.asaman.host.concurrent.Lazy;

/// Finds the dependencies of which an update needs another version, although no requirements file
/// pins them. The installer would choose a release that nobody has checked.
///
/// @param lines the project's requirements and constraints
/// @param earlierLines the requirements that the project had before the update, in any of its files
/// @param markers the environment marker values of the target Python
public record UnpinnedRequirementFinder(
    List<RequirementLine> lines,
    List<RequirementLine> earlierLines,
    Map<String, String> markers,
    PublishedDistributionFetcher fetcher) {
  private static final List<Version> EXTREME_VERSIONS =
      List.of(Version.parse("0"), Version.parse("999999"));

  /// Returns an observation for each such dependency of the update.
  public List<Observation> collect(PackageUpdate update) {
    Release release = update.release();
    Supplier<List<Requirement>> oldRequirements = new Lazy<>(() -> readOldRequirements(update));
    byte[] metadata = RequirementMetadataReader.readMetadata(update, fetcher);
    return RequirementMetadataReader.select(metadata, release, lines, markers).stream()
        .filter(requirement -> !requirement.name().equals(release.name()) && !isPinned(requirement))
        .filter(requirement -> needsOtherVersion(requirement, oldRequirements.get()))
        .map(requirement ->
            Observation.of(
                new RiskyWheelCapabilities.Ability(
                        ReasonCode.UNPINNED_DEPENDENCY.with(requirement.name().value()),
                        "needs "
                            + requirement.name()
                            + requirement.specifier()
                            + ", which none of your files pins")
                    .toFinding(release),
                Set.of(Fact.NEEDS_UNPINNED_DEPENDENCY)))
        .toList();
  }

  /// Whether a line decides the version, or the project has already pinned one that will do.
  private boolean isPinned(Requirement requirement) {
    Predicate<RequirementLine> isNamed =
        line -> line.project().equals(Optional.of(requirement.name()));
    return lines.stream()
            .filter(isNamed)
            .anyMatch(line ->
                !(line.target() instanceof RequirementTarget.Named)
                    || DependencyToVerify.of(line).isPresent())
        || earlierLines.stream()
            .filter(isNamed)
            .flatMap(line -> DependencyToVerify.of(line).stream())
            .anyMatch(pin -> requirement.specifier().contains(pin.release().version()));
  }

  /// Whether the project did not need the package before, or could have used a version that
  /// `requirement` excludes. Two ranges can differ only at a version that one of them names, or at
  /// their open ends.
  private boolean needsOtherVersion(Requirement requirement, List<Requirement> oldRequirements) {
    Stream<Requirement> listed =
        lines.stream()
            .flatMap(line ->
                line.target() instanceof RequirementTarget.Named(Requirement own)
                    ? Stream.of(own)
                    : Stream.empty());
    return Stream.concat(oldRequirements.stream(), listed)
        .filter(old -> old.name().equals(requirement.name()))
        .map(Requirement::specifier)
        .reduce(VersionSpecifierSet::and)
        .map(allowed ->
            Stream.concat(
                    EXTREME_VERSIONS.stream(),
                    allowed.and(requirement.specifier()).clauses().stream()
                        .flatMap(clause ->
                            Version.tryParse(clause.version().replace(".*", "")).stream()))
                .anyMatch(version ->
                    allowed.contains(version) && !requirement.specifier().contains(version)))
        .orElse(true);
  }

  /// Reads the requirements of the replaced release from its oldest wheel, or else from its sdist.
  /// Returns none if the index has lost the release.
  private List<Requirement> readOldRequirements(PackageUpdate update) {
    return update
        .history()
        .replaced()
        .flatMap(old ->
            fetcher.index().listFiles(old.release()).stream()
                .filter(file -> file.mayHaveAnyHash(old.sdistHashes()))
                .min(RequirementMetadataReader.OLDEST_WHEEL_FIRST)
                .map(file ->
                    RequirementMetadataReader.select(
                        new RequirementMetadataReader(fetcher, old.release()).fetchMetadata(file),
                        old.release(),
                        earlierLines,
                        markers)))
        .orElse(List.of());
  }
}
