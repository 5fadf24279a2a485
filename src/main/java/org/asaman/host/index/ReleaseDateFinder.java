package org.asaman.host.index;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.SdistFileListing;

/// Finds the dates of releases. If the index has no upload times, a date is estimated from the
/// timestamps inside the release's archives.
public record ReleaseDateFinder(DiskCacheStore store, PackageIndexClient index) {
  /// The start of 2007 in epoch seconds. Earlier timestamps are ignored, because tools write
  /// placeholder dates in 1970, 1980 and 2006.
  private static final long MIN_PLAUSIBLE_TIMESTAMP = 1167609600L;

  /// The fake timestamps that tools write into archives for reproducibility, in epoch seconds.
  /// asaman uses a date in 2011, Flit and Poetry one in 2016, and Hatchling one in 2020.
  private static final Set<Long> PLACEHOLDER_TIMESTAMPS =
      Set.of(1309379016L, 1309379017L, 1451606400L, 1580601600L);

  /// The maximum number of steps in the binary search over a project's releases. Each step may
  /// download a release to estimate its date.
  private static final int MAX_PROBES = 16;

  /// Returns the newest of an archive's timestamps. Ignores the fixed dates that build tools write,
  /// such as 1980-01-01, and times more than a day in the future.
  public static Optional<Instant> newestPlausibleTime(Stream<Long> epochSeconds) {
    long tomorrow = Instant.now().plus(Duration.ofDays(1)).getEpochSecond();
    return epochSeconds
        .filter(time ->
            time > MIN_PLAUSIBLE_TIMESTAMP
                && time < tomorrow
                && !PLACEHOLDER_TIMESTAMPS.contains(time))
        .max(Comparator.naturalOrder())
        .map(Instant::ofEpochSecond);
  }

  /// Returns the release's upload time, or else an estimate from the timestamps in its wheel or
  /// sdist. Returns empty if neither is available.
  public Optional<Instant> findDate(Release release) {
    return releaseDate(listReleases(release.name()).getOrDefault(release.version(), List.of()));
  }

  /// Returns the newest version that had a wheel before `cutoff`, ignoring pre-releases. Uses a
  /// binary search, which assumes that higher versions were released later.
  public Optional<Version> findNewestVersionAt(ProjectName name, Instant cutoff) {
    List<Map.Entry<Version, List<DistributionFile>>> candidates =
        listReleases(name).entrySet().stream()
            .filter(release -> !release.getKey().isPrerelease())
            .filter(release ->
                release.getValue().stream()
                    .anyMatch(file -> file.isWheel() && file.yanked().isEmpty()))
            .collect(Collectors.toCollection(ArrayList::new));
    Optional<Version> newestVersion = Optional.empty();
    for (int probes = 0; probes < MAX_PROBES && !candidates.isEmpty(); probes++) {
      int middle = candidates.size() / 2;
      Optional<Instant> date = releaseDate(candidates.get(middle).getValue());
      if (date.isEmpty()) {
        candidates.remove(middle);
      } else if (date.get().isBefore(cutoff)) {
        newestVersion = Optional.of(candidates.get(middle).getKey());
        candidates.subList(0, middle + 1).clear();
      } else {
        candidates.subList(middle, candidates.size()).clear();
      }
    }
    return newestVersion;
  }

  private SortedMap<Version, List<DistributionFile>> listReleases(ProjectName name) {
    SortedMap<Version, List<DistributionFile>> releases = new TreeMap<>();
    for (DistributionFile file : index.listFiles(name)) {
      file.version(name)
          .ifPresent(
              version -> releases.computeIfAbsent(version, _ -> new ArrayList<>()).add(file));
    }
    return releases;
  }

  private Optional<Instant> releaseDate(List<DistributionFile> files) {
    Optional<DistributionFile> wheel = files.stream().filter(DistributionFile::isWheel).findFirst();
    Optional<DistributionFile> sdist = files.stream().filter(file -> !file.isWheel()).findFirst();
    return files.stream()
        .flatMap(file -> file.uploadTime().stream())
        .min(Comparator.naturalOrder())
        .or(() -> wheel.flatMap(this::estimateDate))
        .or(() -> sdist.flatMap(this::estimateDate));
  }

  private Optional<Instant> estimateDate(DistributionFile file) {
    Digest key = Digest.ofUtf8("newest timestamp in " + file + " " + file.hashes());
    Optional<String> cached = store.findText(key);
    if (cached.isPresent()) {
      return cached.filter(text -> !text.equals("none")).map(Instant::parse);
    }
    try {
      Optional<Instant> date = readNewestTimestamp(file, index.download(file, List.of(), store));
      store.putValue(key, date.map(Instant::toString).orElse("none"));
      return date;
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.BadArchive || e.problem() instanceof Problem.NotFound) {
        // A broken release must not abort the search through the other releases.
        return Optional.empty();
      }
      throw e;
    }
  }

  private Optional<Instant> readNewestTimestamp(DistributionFile file, Digest content) {
    if (!file.isWheel()) {
      return newestPlausibleTime(
          SdistFileListing.read(file.filename(), content, store).modificationTimes());
    }
    try (ZipArchive wheel = ZipArchive.open(store.verifiedPath(content), ArchiveLimits.DEFAULT)) {
      return newestPlausibleTime(
          wheel.members().stream()
              .map(member -> member.modifiedTime().toEpochSecond(ZoneOffset.UTC)));
    }
  }
}
