package org.asaman.check.update;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.UpdateRemark;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.index.DistributionFile;

/// Finds the updates that contradict another pin of the same file, so that no installer accepts
/// both. A bot causes that when it raises one line of a requirements file by itself.
///
/// @param lines the file's requirements that apply to the target Python
/// @param markers the environment marker values of that Python
public record PinConflictFinder(
    DependencyFileReader.ParsedFile file,
    List<RequirementLine> lines,
    Map<String, String> markers,
    PublishedDistributionFetcher fetcher) {
  /// The largest wheel to download only because it might require an updated package.
  private static final long MAX_WHEEL_BYTES = 1 << 20;

  /// A requirement of a pinned release that no pin of its dependency satisfies.
  public record Conflict(Release dependent, Requirement requirement, Release dependency) {
    public UpdateRemark toRemark() {
      return new UpdateRemark(
          UpdateRemark.Kind.CONFLICT,
          "%s requires %s%s, but you pin %s"
              .formatted(
                  dependent.displayName(),
                  requirement.name(),
                  requirement.specifier(),
                  dependency.version()));
    }
  }

  /// Returns the conflicts in which one of the `updates` is the dependent or the dependency.
  public List<Conflict> find(Map<Release, PackageUpdate> updates) throws InterruptedException {
    List<Release> pins =
        DependencyToVerify.listPins(lines).map(DependencyToVerify::release).distinct().toList();
    List<Release> updated = pins.stream().filter(updates::containsKey).toList();
    List<Conflict> conflicts = new ArrayList<>();
    for (Release release : updated) {
      byte[] metadata =
          RequirementMetadataReader.readMetadata(
              Objects.requireNonNull(updates.get(release)), fetcher);
      conflicts.addAll(findUnmet(release, metadata, pins));
    }
    // The tool that writes a lock has seen the requirements of the unchanged releases.
    if (file.lock().isEmpty() && !updated.isEmpty()) {
      Optional<Set<ProjectName>> dependents =
          file.findDependentsOf(updated.stream().map(Release::name).collect(Collectors.toSet()));
      List<Release> candidates =
          pins.stream()
              .filter(pin ->
                  !updated.contains(pin)
                      && dependents.map(names -> names.contains(pin.name())).orElse(true))
              .toList();
      ParallelTasks.mapIo(
              candidates,
              pin ->
                  fetchMetadata(pin, /* isDependent= */ dependents.isPresent())
                      .map(metadata -> findUnmet(pin, metadata, pins))
                      .orElse(List.of()))
          .stream()
          .flatMap(List::stream)
          .filter(conflict -> updated.contains(conflict.dependency()))
          .forEach(conflicts::add);
    }
    return conflicts;
  }

  private List<Conflict> findUnmet(Release release, byte[] metadata, List<Release> pins) {
    List<Conflict> conflicts = new ArrayList<>();
    for (Requirement requirement :
        RequirementMetadataReader.select(metadata, release, lines, markers)) {
      List<Release> candidates =
          pins.stream().filter(pin -> pin.name().equals(requirement.name())).toList();
      if (!candidates.isEmpty()
          && candidates.stream().noneMatch(pin -> requirement.specifier().contains(pin.version()))
          && !file.mayOverride(requirement.name())) {
        conflicts.add(new Conflict(release, requirement, candidates.getFirst()));
      }
    }
    return conflicts;
  }

  /// Returns empty if that would be expensive or fails. The release is no part of the review, so a
  /// fault of its index must not end it.
  private Optional<byte[]> fetchMetadata(Release release, boolean isDependent) {
    return ExceptionTranslator.tryFind(() ->
        fetcher.index().listFiles(release).stream()
            .filter(DistributionFile::isWheel)
            .filter(wheel ->
                isDependent
                    || wheel.metadataHash().isPresent()
                    || wheel.size().orElse(Long.MAX_VALUE) <= MAX_WHEEL_BYTES)
            .min(Comparator.comparingLong(wheel -> wheel.size().orElse(Long.MAX_VALUE)))
            .map(new RequirementMetadataReader(fetcher, release)::fetchMetadata));
  }
}
