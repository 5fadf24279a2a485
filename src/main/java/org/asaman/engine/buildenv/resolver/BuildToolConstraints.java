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

/// What limits the choice of build tools, beside their requirements and the date.
///
/// @param built wheels that stand for their projects, in place of an index's
/// @param configured the tools that the package's settings for asaman name
public record BuildToolConstraints(
    InstallerSettings settings,
    List<Constraint> constraints,
    List<BuildToolWheel> built,
    List<String> configured) {
  /// The constraints as lines of a file for uv.
  List<String> lines() {
    return constraints.stream()
        .map(Constraint::requirement)
        .map(one -> one.name().value() + one.specifier())
        .toList();
  }

  boolean allows(PinnedBuildRequirement pin) {
    return of(pin.name()).allMatch(one -> one.requirement().specifier().contains(pin.version()));
  }

  public Stream<Constraint> of(ProjectName name) {
    return constraints.stream().filter(one -> one.requirement().name().equals(name));
  }

  /// The pin with only the hashes that the constraints allow.
  PinnedBuildRequirement narrowed(String subject, PinnedBuildRequirement pin) {
    if (built.stream().anyMatch(wheel -> wheel.name().equals(pin.name()))) {
      return pin;
    }
    List<Hash> allowed =
        pin.hashes().stream()
            .filter(hash ->
                of(pin.name())
                    .allMatch(one -> one.hashes().isEmpty() || one.hashes().contains(hash)))
            .toList();
    if (allowed.isEmpty()) {
      throw BuildRequirementResolver.unresolved(
          subject,
          pin.release().subject() + ": no file has a hash of its build constraint",
          "check the constraint and the index");
    }
    return new PinnedBuildRequirement(pin.name(), pin.version(), allowed);
  }

  /// The cutoff of each tool that has another one than the rest.
  SortedMap<ProjectName, Instant> cutoffs(ResolutionCutoff moment, Instant now) {
    SortedMap<ProjectName, Instant> cutoffs = new TreeMap<>();
    settings
        .cooldowns()
        .forEach((name, cooldown) -> cutoffs.put(name, moment.within(cooldown, now).instant()));
    cutoffs.values().removeIf(moment.within(settings.cooldown(), now).instant()::equals);
    return cutoffs;
  }

  /// A setting may ask for a tool that is newer than the source. These are the days on which such
  /// tools were first complete, and then today.
  List<ResolutionCutoff> laterThan(ResolutionCutoff first, IndexClient index, Instant now) {
    List<Requirement> wanted =
        Stream.concat(
                constraints.stream().map(Constraint::requirement),
                settings.extraRequires().stream().map(Requirement::parse))
            .toList();
    return wanted.isEmpty() && built.isEmpty() ? List.of() : days(wanted, first, index, now);
  }

  /// The same for the settings for asaman. These days come after all others, so they change no
  /// build that works without them.
  List<ResolutionCutoff> lastResort(ResolutionCutoff first, IndexClient index, Instant now) {
    return configured.isEmpty()
        ? List.of()
        : days(configured.stream().map(Requirement::parse).toList(), first, index, now);
  }

  private static List<ResolutionCutoff> days(
      List<Requirement> wanted, ResolutionCutoff first, IndexClient index, Instant now) {
    if (first.reason() == ResolutionCutoff.Reason.ASKED) {
      return List.of();
    }
    Stream<ResolutionCutoff> days =
        wanted.stream()
            .flatMap(one -> firstUpload(one, index).stream())
            .map(time -> time.plus(Duration.ofDays(2)).truncatedTo(ChronoUnit.DAYS))
            .filter(now::isAfter)
            .distinct()
            .sorted()
            .map(time -> new ResolutionCutoff(time, ResolutionCutoff.Reason.INSTALLER));
    return Stream.concat(days, Stream.of(ResolutionCutoff.today(now)))
        .filter(day -> day.instant().isAfter(first.instant()))
        .toList();
  }

  private static Optional<Instant> firstUpload(Requirement wanted, IndexClient index) {
    return index.files(wanted.name()).stream()
        .filter(
            file -> file.version(wanted.name()).filter(wanted.specifier()::contains).isPresent())
        .flatMap(file -> file.uploadTime().stream())
        .min(Comparator.naturalOrder());
  }
}
