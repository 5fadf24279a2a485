package org.asaman.engine.buildenv.resolver;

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
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.source.sdist.SdistListing;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// Tells when releases were made. Where an index states no upload times, it guesses from the
/// timestamps in their archives.
public record ReleaseDateFinder(CacheStore store, IndexClient index) {
  /// Tools write fixed times before this one (2007): 1970, 1980 and 2006.
  private static final long EARLIEST = 1167609600L;

  /// The fixed times of asaman (2011), of Flit and Poetry (2016), and of Hatchling (2020-02-02).
  private static final Set<Long> FIXED = Set.of(1309379016L, 1309379017L, 1451606400L, 1580601600L);

  /// The most releases that one search downloads.
  private static final int MOST_PROBES = 16;

  /// The newest of these times, in seconds since 1970, that can have come from a clock.
  public static Optional<Instant> newest(Stream<Long> times) {
    long tomorrow = Instant.now().plus(Duration.ofDays(1)).getEpochSecond();
    return times
        .filter(time -> time > EARLIEST && time < tomorrow && !FIXED.contains(time))
        .max(Comparator.naturalOrder())
        .map(Instant::ofEpochSecond);
  }

  /// Empty if neither the index nor the archives have a date.
  Optional<Instant> of(Release release) {
    return date(releases(release.name()).getOrDefault(release.version(), List.of()));
  }

  /// The newest final version that had a wheel at a moment. Assumes that higher versions are newer.
  public Optional<Version> newestAt(ProjectName name, Instant moment) {
    List<Map.Entry<Version, List<DistributionFile>>> open =
        releases(name).entrySet().stream()
            .filter(release -> !release.getKey().isPrerelease())
            .filter(release ->
                release.getValue().stream()
                    .anyMatch(file -> file.isWheel() && file.yanked().isEmpty()))
            .collect(Collectors.toCollection(ArrayList::new));
    Optional<Version> found = Optional.empty();
    for (int probes = 0; probes < MOST_PROBES && !open.isEmpty(); probes++) {
      int middle = open.size() / 2;
      Optional<Instant> date = date(open.get(middle).getValue());
      if (date.isEmpty()) {
        open.remove(middle);
      } else if (date.get().isBefore(moment)) {
        found = Optional.of(open.get(middle).getKey());
        open.subList(0, middle + 1).clear();
      } else {
        open.subList(middle, open.size()).clear();
      }
    }
    return found;
  }

  private SortedMap<Version, List<DistributionFile>> releases(ProjectName name) {
    SortedMap<Version, List<DistributionFile>> releases = new TreeMap<>();
    for (DistributionFile file : index.files(name)) {
      file.version(name)
          .ifPresent(
              version -> releases.computeIfAbsent(version, _ -> new ArrayList<>()).add(file));
    }
    return releases;
  }

  private Optional<Instant> date(List<DistributionFile> files) {
    return files.stream()
        .flatMap(file -> file.uploadTime().stream())
        .min(Comparator.naturalOrder())
        .or(() -> files.stream().filter(DistributionFile::isWheel).findFirst().flatMap(this::guess))
        .or(() -> files.stream().filter(file -> !file.isWheel()).findFirst().flatMap(this::guess));
  }

  private Optional<Instant> guess(DistributionFile file) {
    Digest key = Digest.ofUtf8("newest timestamp in " + file + " " + file.hashes());
    Optional<String> known = store.cachedText(key);
    if (known.isPresent()) {
      return known.filter(text -> !text.equals("none")).map(Instant::parse);
    }
    try {
      Optional<Instant> date = read(file, index.download(file, List.of(), store));
      store.cache(key, date.map(Instant::toString).orElse("none"));
      return date;
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.BadArchive || e.problem() instanceof Problem.NotFound) {
        return Optional.empty(); // a broken release must not stop the search for another
      }
      throw e;
    }
  }

  private Optional<Instant> read(DistributionFile file, Digest content) {
    if (!file.isWheel()) {
      return newest(SdistListing.read(file.filename(), content, store).times());
    }
    try (ZipArchive wheel = ZipArchive.open(store.path(content), ArchiveLimits.DEFAULT)) {
      return newest(
          wheel.members().stream().map(member -> member.modifiedTime().toEpochSecond(ZoneOffset.UTC)));
    }
  }
}
