package org.asaman.check.input;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.host.cache.DiskCacheStore;

/// Finds dependencies that wheels declare but the requirements files do not list. pip would install
/// these dependencies although they were not verified.
public record UnlistedDependencyFinder(
    PublishedDistributionFetcher fetcher, Map<String, String> markers) {
  /// Matches a requirement that applies only to an extra, such as `pytest; extra == "test"`. Most
  /// requirements have this form, and can be skipped without parsing when no extra is requested.
  private static final Pattern EXTRA_ONLY_REQUIREMENT =
      Pattern.compile("[^;@]++; ?extra == ['\"][\\w.-]++['\"]");

  private record ProjectWithExtras(ProjectName name, Set<String> extras) {}

  /// Finds the packages that the wheels require but the requirements files do not list.
  ///
  /// @param unreadReleases receives the releases whose wheel the index has failed to serve
  /// @return a map from each unlisted package to one package that requires it
  SortedMap<ProjectName, ProjectName> find(
      List<RequirementLine> listedRequirements,
      List<DistributionFileId> wheels,
      Set<String> unreadReleases) {
    Map<String, List<DistributionFileId>> wheelsByProject =
        wheels.stream()
            .collect(Collectors.groupingBy(artifact -> ProjectName.normalize(artifact.name())));
    Set<ProjectName> listedProjects = new HashSet<>();
    Deque<ProjectWithExtras> queue = new ArrayDeque<>();
    for (RequirementLine line : listedRequirements) {
      line.target()
          .name()
          .ifPresent(name -> {
            listedProjects.add(name);
            queue.add(new ProjectWithExtras(name, line.target().extras()));
          });
    }
    // Download no wheels if the requirements have hashes: pip then rejects unlisted dependencies
    // itself, and a cached run must work offline.
    boolean mayDownload = listedRequirements.stream().allMatch(line -> line.hashes().isEmpty());
    SortedMap<ProjectName, ProjectName> dependentsByUnlistedName = new TreeMap<>();
    Set<ProjectWithExtras> seen = new HashSet<>(queue);
    while (!queue.isEmpty()) {
      ProjectWithExtras project = queue.remove();
      List<Requirement> requirements =
          wheelsByProject.getOrDefault(project.name().value(), List.of()).stream()
              .flatMap(wheel ->
                  readRequirements(wheel, project.extras(), mayDownload, unreadReleases).stream())
              .toList();
      for (Requirement requirement : requirements) {
        ProjectWithExtras dependency =
            new ProjectWithExtras(requirement.name(), requirement.extras());
        if (!listedProjects.contains(requirement.name())
            && !wheelsByProject.containsKey(requirement.name().value())) {
          dependentsByUnlistedName.putIfAbsent(requirement.name(), project.name());
        } else if (seen.add(dependency)) {
          queue.add(dependency);
        }
      }
    }
    return dependentsByUnlistedName;
  }

  private List<Requirement> readRequirements(
      DistributionFileId wheel,
      Set<String> extras,
      boolean mayDownload,
      Set<String> unreadReleases) {
    if (wheel.sha256().isEmpty() || wheel.wheelName().isEmpty()) {
      return List.of();
    }
    try {
      return readRequiresDist(wheel, mayDownload)
          .lines()
          .filter(line -> !extras.isEmpty() || !EXTRA_ONLY_REQUIREMENT.matcher(line).matches())
          .flatMap(line -> Requirement.tryParseLeniently(line).stream())
          .filter(requirement ->
              ExceptionTranslator.tryParse(() -> requirement.appliesTo(markers, extras))
                  .orElse(true))
          .toList();
    } catch (AsamanException e) {
      // A wheel that is broken or gone has a verdict of its own.
      if (e.problem().isTransient()) {
        unreadReleases.add(wheel.displayName());
      }
      return List.of();
    }
  }

  /// Returns the wheel's `Requires-Dist` values, one per line, and caches them for later runs.
  /// Returns an empty string if the wheel is not cached and `mayDownload` is false.
  private String readRequiresDist(DistributionFileId wheel, boolean mayDownload) {
    DiskCacheStore store = fetcher.store();
    Optional<String> cachedText = store.findText(computeCacheKey(wheel.sha256()));
    if (cachedText.isPresent()) {
      return cachedText.get();
    }
    if (!mayDownload && store.findBySha256(wheel.sha256()).isEmpty()) {
      return "";
    }
    Digest wheelDigest =
        fetcher.download(
            new WheelToVerify.Published(wheel.filename(), wheel.sha256(), Optional.empty()));
    return cacheRequiresDist(
        store, wheel.sha256(), WheelMetadataReader.readHeaders(store.verifiedPath(wheelDigest)));
  }

  private static Digest computeCacheKey(String sha256) {
    return Digest.ofUtf8("Requires-Dist of " + sha256);
  }

  /// Caches and returns a wheel's `Requires-Dist` values, one per line, so that later lookups need
  /// not open the wheel.
  public static String cacheRequiresDist(
      DiskCacheStore store, String sha256, PackageMetadataHeaders metadata) {
    String text =
        metadata.values("Requires-Dist").stream()
            .map(field -> field.replaceAll("\\R", " "))
            .collect(Collectors.joining("\n"));
    store.putValue(computeCacheKey(sha256), text);
    return text;
  }
}
