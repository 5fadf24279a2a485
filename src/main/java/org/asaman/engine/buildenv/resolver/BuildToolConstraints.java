package org.asaman.engine.buildenv.resolver;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.index.IndexClient;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.InstallerSettings.Constraint;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;

/// The constraints on resolving a package's build tools, apart from its build requirements and the
/// cutoff date.
///
/// @param builtWheels wheels built from source, which replace the index's wheels of those projects
/// @param configuredTools requirements for the build tools listed in the package's asaman settings
public record BuildToolConstraints(
    InstallerSettings settings,
    List<Constraint> constraints,
    List<BuildToolWheel> builtWheels,
    List<String> configuredTools) {
  /// Returns the constraints as lines of a uv constraints file.
  List<String> constraintLines() {
    return constraints.stream()
        .map(Constraint::requirement)
        .map(constraint -> constraint.name().value() + constraint.specifier())
        .toList();
  }

  boolean allows(PinnedBuildRequirement pin) {
    return constraintsFor(pin.name())
        .allMatch(constraint -> constraint.requirement().specifier().contains(pin.version()));
  }

  public Stream<Constraint> constraintsFor(ProjectName name) {
    return constraints.stream().filter(constraint -> constraint.requirement().name().equals(name));
  }

  /// Returns the pin with only the hashes that the constraints allow, and throws if none is left.
  /// Pins of wheels built from source are returned unchanged.
  PinnedBuildRequirement restrictHashes(String subject, PinnedBuildRequirement pin) {
    if (builtWheels.stream().anyMatch(wheel -> wheel.name().equals(pin.name()))) {
      return pin;
    }
    List<Hash> allowedHashes =
        pin.hashes().stream()
            .filter(hash ->
                constraintsFor(pin.name())
                    .allMatch(constraint ->
                        constraint.hashes().isEmpty() || constraint.hashes().contains(hash)))
            .toList();
    if (allowedHashes.isEmpty()) {
      throw BuildRequirementResolver.resolutionError(
          subject,
          pin.release().displayName() + ": no file has a hash of its build constraint",
          "check the constraint and the index");
    }
    return new PinnedBuildRequirement(pin.name(), pin.version(), allowedHashes);
  }

  /// Returns the cutoff date of each tool whose per-package `exclude-newer` setting makes it differ
  /// from the global cutoff.
  SortedMap<ProjectName, Instant> packageCutoffs(ResolutionCutoff cutoff, Instant now) {
    SortedMap<ProjectName, Instant> cutoffs = new TreeMap<>();
    settings
        .cooldownsByTool()
        .forEach(
            (name, cooldown) -> cutoffs.put(name, cutoff.applyCooldown(cooldown, now).instant()));
    cutoffs.values().removeIf(cutoff.applyCooldown(settings.cooldown(), now).instant()::equals);
    return cutoffs;
  }

  /// Returns later cutoff dates to try if resolution fails, since uv or pip settings may require a
  /// tool that is newer than the sdist. Each date is one to two days after such a tool's first
  /// upload, so that all its files are available. The last date is today.
  List<ResolutionCutoff> fallbackCutoffs(
      ResolutionCutoff firstCutoff, IndexClient index, Instant now) {
    List<Requirement> requirements =
        Stream.concat(
                constraints.stream().map(Constraint::requirement),
                settings.extraRequires().stream().map(Requirement::parse))
            .toList();
    return requirements.isEmpty() && builtWheels.isEmpty()
        ? List.of()
        : laterCutoffsFor(requirements, firstCutoff, index, now);
  }

  /// Like [#fallbackCutoffs], but for the tools listed in asaman's own settings. These dates are
  /// tried last, so they cannot change a build that resolves without them.
  List<ResolutionCutoff> lastResortCutoffs(
      ResolutionCutoff firstCutoff, IndexClient index, Instant now) {
    return configuredTools.isEmpty()
        ? List.of()
        : laterCutoffsFor(
            configuredTools.stream().map(Requirement::parse).toList(), firstCutoff, index, now);
  }

  private static List<ResolutionCutoff> laterCutoffsFor(
      List<Requirement> requirements,
      ResolutionCutoff firstCutoff,
      IndexClient index,
      Instant now) {
    if (firstCutoff.reason() == ResolutionCutoff.Reason.ASKED) {
      return List.of();
    }
    Stream<ResolutionCutoff> cutoffs =
        requirements.stream()
            .flatMap(requirement -> findFirstUploadTime(requirement, index).stream())
            .map(time -> time.plus(Duration.ofDays(2)).truncatedTo(ChronoUnit.DAYS))
            .filter(now::isAfter)
            .distinct()
            .sorted()
            .map(time -> new ResolutionCutoff(time, ResolutionCutoff.Reason.INSTALLER));
    return Stream.concat(cutoffs, Stream.of(ResolutionCutoff.today(now)))
        .filter(cutoff -> cutoff.instant().isAfter(firstCutoff.instant()))
        .toList();
  }

  private static Optional<Instant> findFirstUploadTime(Requirement requirement, IndexClient index) {
    return index.listFiles(requirement.name()).stream()
        .filter(file ->
            file.version(requirement.name()).filter(requirement.specifier()::contains).isPresent())
        .flatMap(file -> file.uploadTime().stream())
        .min(Comparator.naturalOrder());
  }
}
