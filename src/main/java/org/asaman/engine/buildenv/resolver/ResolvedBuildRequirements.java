package org.asaman.engine.buildenv.resolver;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.IndexClient;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;

/// What a package needs to be built, resolved.
///
/// @param asked the requirements, those that do not apply to the interpreter left out
/// @param pins all that has to be installed, by name
/// @param asOf the moment that was used; empty when there was nothing to resolve
/// @param undated projects whose index states no upload times: their dates are guesses
public record ResolvedBuildRequirements(
    List<Requirement> asked,
    List<PinnedBuildRequirement> pins,
    Optional<ResolutionCutoff> asOf,
    SortedSet<ProjectName> undated) {
  public static final ResolvedBuildRequirements NONE =
      new ResolvedBuildRequirements(List.of(), List.of(), Optional.empty(), new TreeSet<>());

  public ResolvedBuildRequirements {
    pins = pins.stream().sorted(Comparator.comparing(PinnedBuildRequirement::name)).toList();
  }

  /// Exactly these tools.
  public static ResolvedBuildRequirements of(List<PinnedBuildRequirement> pins) {
    return new ResolvedBuildRequirements(List.of(), pins, Optional.empty(), new TreeSet<>());
  }

  /// Whether an environment of these pins holds all of `more` that applies to the interpreter.
  ///
  /// An extra counts as held only where it was asked for itself: what it stands for is unknown
  /// here.
  public boolean satisfy(List<Requirement> more, Map<String, String> markers) {
    return more.stream()
        .filter(requirement -> requirement.appliesTo(markers, Set.of()))
        .allMatch(this::satisfies);
  }

  private boolean satisfies(Requirement requirement) {
    Set<ProjectName> askedExtras =
        asked.stream()
            .filter(other -> other.name().equals(requirement.name()))
            .flatMap(other -> other.extras().stream())
            .map(ProjectName::of)
            .collect(Collectors.toSet());
    return requirement.extras().stream().map(ProjectName::of).allMatch(askedExtras::contains)
        && requirement.url().isEmpty()
        && pins.stream()
            .filter(pin -> pin.name().equals(requirement.name()))
            .anyMatch(pin -> requirement.specifier().contains(pin.version()));
  }

  /// Names the build tools that the date may not hold for.
  public List<String> dateWarnings(IndexClient index) {
    return Stream.concat(dateWarning().stream(), linkWarning(index).stream()).toList();
  }

  /// A warning if the date may not hold for some tools.
  public Optional<String> dateWarning() {
    List<String> guessed =
        pins.stream()
            .filter(pin -> undated.contains(pin.name()))
            .map(pin -> pin.release().subject())
            .toList();
    return asOf.filter(date -> date.reason() != ResolutionCutoff.Reason.TODAY && !guessed.isEmpty())
        .map(date ->
            "the index has no upload time for "
                + String.join(", ", guessed)
                + "; asaman guessed from the archives, so its build tools may be newer than "
                + (date.reason() == ResolutionCutoff.Reason.ASKED ? "--exclude-newer " : "")
                + date.instant().toString().substring(0, 10));
  }

  /// A warning if the user set a date, which uv does not apply to files from `--find-links`.
  public Optional<String> linkWarning(IndexClient index) {
    return asOf.filter(date -> date.reason() == ResolutionCutoff.Reason.ASKED)
        .map(_ ->
            pins.stream()
                .map(PinnedBuildRequirement::release)
                .filter(index::isLinked)
                .map(Release::subject)
                .toList())
        .filter(linked -> !linked.isEmpty())
        .map(linked ->
            "--exclude-newer does not apply to build tools from --find-links: "
                + String.join(", ", linked));
  }
}
