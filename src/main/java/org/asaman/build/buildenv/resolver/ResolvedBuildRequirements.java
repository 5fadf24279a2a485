package org.asaman.build.buildenv.resolver;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.PinnedBuildRequirement;

/// The result of resolving a package's build requirements.
///
/// @param requirements the direct requirements whose markers match the interpreter
/// @param pins all packages to install, sorted by name
/// @param cutoff the `--exclude-newer` date, or empty if there was nothing to resolve
/// @param undatedProjects the projects whose release dates had to be estimated, because the index
///   lists no upload times
public record ResolvedBuildRequirements(
    List<Requirement> requirements,
    List<PinnedBuildRequirement> pins,
    Optional<ExcludeNewerCutoff> cutoff,
    SortedSet<ProjectName> undatedProjects) {
  public static final ResolvedBuildRequirements NONE = of(List.of());

  public ResolvedBuildRequirements {
    pins = pins.stream().sorted(Comparator.comparing(PinnedBuildRequirement::name)).toList();
  }

  /// Creates a result from versions that are already pinned, so that no resolution is needed.
  public static ResolvedBuildRequirements of(List<PinnedBuildRequirement> pins) {
    return new ResolvedBuildRequirements(List.of(), pins, Optional.empty(), new TreeSet<>());
  }

  public List<Release> releases() {
    return pins.stream().map(PinnedBuildRequirement::release).toList();
  }

  /// Returns true if the resolved versions also satisfy `additionalRequirements`. Requirements
  /// whose marker is false are ignored.
  ///
  /// A requirement with an extra, such as `foo[bar]`, is satisfied only if that extra was part of
  /// the original resolution. Otherwise the extra's dependencies might be missing.
  public boolean satisfiesAll(
      List<Requirement> additionalRequirements, Map<String, String> markers) {
    return additionalRequirements.stream()
        .filter(requirement -> requirement.appliesTo(markers, Set.of()))
        .allMatch(this::satisfies);
  }

  private boolean satisfies(Requirement requirement) {
    Set<ProjectName> requestedExtras =
        requirements.stream()
            .filter(other -> other.name().equals(requirement.name()))
            .flatMap(other -> other.extras().stream())
            .map(ProjectName::of)
            .collect(Collectors.toSet());
    return requirement.extras().stream().map(ProjectName::of).allMatch(requestedExtras::contains)
        && requirement.url().isEmpty()
        && pins.stream()
            .filter(pin -> pin.name().equals(requirement.name()))
            .anyMatch(pin -> requirement.specifier().contains(pin.version()));
  }

  /// Returns warnings about build tools that could not be checked against the `--exclude-newer`
  /// date.
  public List<Message> cutoffWarnings(PackageIndexClient index) {
    return Stream.concat(missingUploadTimeWarning().stream(), findLinksWarning(index).stream())
        .toList();
  }

  /// Returns a warning if the package index has no upload time for some build tools. Those tools
  /// may be newer than the `exclude-newer` date.
  public Optional<Message> missingUploadTimeWarning() {
    List<String> undatedReleases =
        pins.stream()
            .filter(pin -> undatedProjects.contains(pin.name()))
            .map(pin -> pin.release().displayName())
            .toList();
    return cutoff
        .filter(
            date -> date.reason() != ExcludeNewerCutoff.Reason.TODAY && !undatedReleases.isEmpty())
        .map(date ->
            Message.of(
                    "build dependencies may be newer than "
                        + (date.isExplicit() ? "the `--exclude-newer` date " : "the cutoff date ")
                        + date.instant().toString().substring(0, 10))
                .withCause("the index has no upload time for " + String.join(", ", undatedReleases))
                .withDetails(
                    date.isExplicit()
                        ? List.of()
                        : List.of("asaman ignores later releases to keep the build reproducible"))
                .withDetail("asaman estimated the dates from the timestamps in the archives")
                .withHints(Hint.of("for exact dates, use an index that reports upload times")));
  }

  /// Returns a warning if the user passed `--exclude-newer` and some tools come from
  /// `--find-links`. uv does not filter such files by date.
  public Optional<Message> findLinksWarning(PackageIndexClient index) {
    return cutoff
        .filter(ExcludeNewerCutoff::isExplicit)
        .map(_ ->
            releases().stream().filter(index::isInFindLinks).map(Release::displayName).toList())
        .filter(findLinksReleases -> !findLinksReleases.isEmpty())
        .map(findLinksReleases ->
            Message.of("`--exclude-newer` does not apply to packages from `--find-links`")
                .withDetail("build dependencies: " + String.join(", ", findLinksReleases))
                .withHints(Hint.of("remove any version that is too new from that location")));
  }
}
