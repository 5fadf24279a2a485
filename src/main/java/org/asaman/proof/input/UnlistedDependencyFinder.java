package org.asaman.proof.input;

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
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.proof.model.DistributionFileId;

/// Finds what wheels need and their requirements files do not list. pip installs it all the same.
public record UnlistedDependencyFinder(
    PublishedDistributionFetcher hosted, Map<String, String> markers, ProgressListener listener) {
  /// Most requirements have this form, and need no parsing.
  private static final Pattern OF_EXTRA = Pattern.compile("[^;@]++; ?extra == ['\"][\\w.-]++['\"]");

  private record Wanted(ProjectName name, Set<String> extras) {}

  /// Each such project, with one that needs it.
  SortedMap<ProjectName, ProjectName> find(
      List<RequirementLine> lines, List<DistributionFileId> artifacts) {
    Map<String, List<DistributionFileId>> byName =
        artifacts.stream().collect(Collectors.groupingBy(one -> ProjectName.normalize(one.name())));
    Set<ProjectName> listed = new HashSet<>();
    Deque<Wanted> open = new ArrayDeque<>();
    for (RequirementLine line : lines) {
      line.target()
          .name()
          .ifPresent(name -> {
            listed.add(name);
            open.add(new Wanted(name, line.target().extras()));
          });
    }
    // With hashes, pip refuses what is not listed, and a cached run must need no index.
    boolean download = lines.stream().allMatch(line -> line.hashes().isEmpty());
    SortedMap<ProjectName, ProjectName> unlisted = new TreeMap<>();
    Set<Wanted> seen = new HashSet<>(open);
    while (!open.isEmpty()) {
      Wanted wanted = open.remove();
      List<Requirement> needs =
          byName.getOrDefault(wanted.name().value(), List.of()).stream()
              .flatMap(wheel -> needs(wheel, wanted.extras(), download).stream())
              .toList();
      for (Requirement need : needs) {
        Wanted next = new Wanted(need.name(), need.extras());
        if (!listed.contains(need.name()) && !byName.containsKey(need.name().value())) {
          unlisted.putIfAbsent(need.name(), wanted.name());
        } else if (seen.add(next)) {
          open.add(next);
        }
      }
    }
    return unlisted;
  }

  private List<Requirement> needs(DistributionFileId wheel, Set<String> extras, boolean download) {
    if (wheel.sha256().isEmpty() || wheel.wheel().isEmpty()) {
      return List.of();
    }
    try {
      return requiresDist(wheel, download)
          .lines()
          .filter(line -> !extras.isEmpty() || !OF_EXTRA.matcher(line).matches())
          .map(Requirement::parse)
          .filter(need -> need.appliesTo(markers, extras))
          .toList();
    } catch (AsamanException | IllegalArgumentException _) {
      listener.warn(
          "cannot read the dependencies of " + wheel.subject() + "; check that you list them all");
      return List.of();
    }
  }

  /// One requirement on each line. It is cached, so that later runs open no wheel.
  private String requiresDist(DistributionFileId wheel, boolean download) {
    DiskCacheStore store = hosted.store();
    Optional<String> known = store.findText(key(wheel.sha256()));
    if (known.isPresent()) {
      return known.get();
    }
    if (!download && store.findBySha256(wheel.sha256()).isEmpty()) {
      return "";
    }
    Digest content =
        hosted.fetch(
            new WheelToVerify.Published(wheel.filename(), wheel.sha256(), Optional.empty()));
    return remember(
        store, wheel.sha256(), WheelMetadataReader.readHeaders(store.verifiedPath(content)));
  }

  private static Digest key(String sha256) {
    return Digest.ofUtf8("Requires-Dist of " + sha256);
  }

  /// Keeps what a wheel requires, for those who have it open anyway.
  public static String remember(
      DiskCacheStore store, String sha256, PackageMetadataHeaders metadata) {
    String text =
        metadata.values("Requires-Dist").stream()
            .map(field -> field.replaceAll("\\R", " "))
            .collect(Collectors.joining("\n"));
    store.putValue(key(sha256), text);
    return text;
  }
}
