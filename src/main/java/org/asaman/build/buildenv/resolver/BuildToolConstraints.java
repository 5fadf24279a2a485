package org.asaman.build.buildenv.resolver;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.InstallerBuildSettings.Constraint;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;

/// The user's build constraints and other settings that restrict the versions of build tools.
///
/// @param builtWheels build tools that were built from source; they replace the wheels on the index
/// @param asamanConfigRequirements build requirements that the user added in asaman's configuration
public record BuildToolConstraints(
    InstallerBuildSettings settings,
    List<Constraint> constraints,
    List<BuildToolWheel> builtWheels,
    List<String> asamanConfigRequirements) {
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

  /// Returns a copy of `pin` with only the hashes that the user's build constraints allow. Throws
  /// if no hash is left. If the tool was built from source, returns `pin` unchanged.
  PinnedBuildRequirement restrictHashes(String packageLabel, PinnedBuildRequirement pin) {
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
          packageLabel,
          pin.release().displayName() + ": no file matches the hashes in your build constraints",
          Hint.of("check that the hashes are for this version, and that you use the right index"));
    }
    return new PinnedBuildRequirement(pin.name(), pin.version(), allowedHashes);
  }

  /// Returns the tools that have their own cutoff date (uv's `exclude-newer-package`), with that
  /// date. Omits dates that equal the global cutoff.
  SortedMap<ProjectName, Instant> packageCutoffs(ExcludeNewerCutoff cutoff, Instant now) {
    SortedMap<ProjectName, Instant> cutoffs = new TreeMap<>();
    settings
        .excludeNewerByTool()
        .forEach(
            (name, cooldown) -> cutoffs.put(name, cutoff.applyCooldown(cooldown, now).instant()));
    cutoffs.values().removeIf(cutoff.applyCooldown(settings.excludeNewer(), now).instant()::equals);
    return cutoffs;
  }

  /// Returns later `--exclude-newer` dates to try if the build tools cannot be resolved with
  /// `firstCutoff`.
  ///
  /// For example, the user's uv or pip settings may require `setuptools>=70`, which did not exist
  /// at a cutoff in 2020. The dates to try are then two days after the release of setuptools 70,
  /// and finally today. The two days allow for files of that release that were uploaded late.
  ///
  /// @param requirements the package's own build requirements
  /// @param otherDates the default dates that follow `firstCutoff`, which the result includes
  List<ExcludeNewerCutoff> retryCutoffs(
      List<Requirement> requirements,
      ExcludeNewerCutoff firstCutoff,
      List<ExcludeNewerCutoff> otherDates,
      PackageIndexClient index,
      Instant now) {
    List<ExcludeNewerCutoff> cutoffs = new ArrayList<>(otherDates);
    List<Requirement> fromInstaller =
        Stream.concat(
                constraints.stream().map(Constraint::requirement),
                settings.extraRequires().stream().map(Requirement::parse))
            .toList();
    if (!fromInstaller.isEmpty() || !builtWheels.isEmpty()) {
      cutoffs.addAll(laterCutoffsFor(fromInstaller, firstCutoff, index, now));
    }
    cutoffs.sort(Comparator.comparing(ExcludeNewerCutoff::instant));

    // The user may have added a build requirement in asaman's settings that was released later.
    // Its dates come after the others, so that a build that resolves with one of those keeps its
    // tool versions.
    List<Requirement> added = asamanConfigRequirements.stream().map(Requirement::parse).toList();
    if (!added.isEmpty()) {
      cutoffs.addAll(laterCutoffsFor(added, firstCutoff, index, now));
    }

    // For an sdist, the last dates are those on which the index first had its own build
    // requirements. The releases that the publisher used may have been deleted since.
    List<Requirement> missing =
        requirements.stream()
            .filter(requirement ->
                findFirstUploadTime(requirement, index)
                    .filter(firstCutoff.instant()::isBefore)
                    .isPresent())
            .toList();
    if (!missing.isEmpty() && firstCutoff.reason() != ExcludeNewerCutoff.Reason.COMMIT) {
      cutoffs.addAll(laterCutoffsFor(missing, firstCutoff, index, now));
    }
    return cutoffs;
  }

  private static List<ExcludeNewerCutoff> laterCutoffsFor(
      List<Requirement> requirements,
      ExcludeNewerCutoff firstCutoff,
      PackageIndexClient index,
      Instant now) {
    if (firstCutoff.isExplicit()) {
      return List.of();
    }
    Stream<ExcludeNewerCutoff> cutoffs =
        requirements.stream()
            .flatMap(requirement -> findFirstUploadTime(requirement, index).stream())
            .map(time -> time.plus(Duration.ofDays(2)).truncatedTo(ChronoUnit.DAYS))
            .filter(now::isAfter)
            .distinct()
            .sorted()
            .map(time -> new ExcludeNewerCutoff(time, ExcludeNewerCutoff.Reason.INSTALLER));
    return Stream.concat(cutoffs, Stream.of(ExcludeNewerCutoff.today(now)))
        .filter(cutoff -> cutoff.instant().isAfter(firstCutoff.instant()))
        .toList();
  }

  private static Optional<Instant> findFirstUploadTime(
      Requirement requirement, PackageIndexClient index) {
    return index.listFiles(requirement.name()).stream()
        .filter(file ->
            file.version(requirement.name()).filter(requirement.specifier()::contains).isPresent())
        .flatMap(file -> file.uploadTime().stream())
        .min(Comparator.naturalOrder());
  }
}
