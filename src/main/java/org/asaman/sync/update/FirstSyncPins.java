package org.asaman.sync.update;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.concurrent.Lazy;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.SyncProject;

/// The releases that the application's lock pinned at the project's first sync, in all groups and
/// for all Pythons and platforms. If a later sync builds one of them for the first time, as after
/// adding a group, it is not treated as an update.
///
/// The pins come from [git history][SyncRevision#listFirstSyncs] and from a copy in the cache. If
/// both are available, a release must be in both.
final class FirstSyncPins {
  private final Supplier<List<List<Pin>>> sources;

  /// A release and the hashes that the application's lock had for it.
  record Pin(String release, List<String> hashes) {}

  record Pins(List<Pin> pins) {}

  /// Loads the pins lazily.
  ///
  /// @param revision supplies the commit whose history is searched for the first sync
  /// @param usesCache false to ignore the cache, as `asaman verify wheels` must
  FirstSyncPins(
      SyncProject project,
      DiskCacheStore store,
      Supplier<Optional<SyncRevision>> revision,
      boolean usesCache) {
    sources =
        new Lazy<>(() -> {
          Optional<SyncRevision> synced =
              revision.get().filter(head -> head.findLastSynced(store).isPresent());
          List<List<Pin>> committed =
              synced.stream()
                  .flatMap(head -> head.listFirstSyncs(store).stream())
                  .map(first -> toPins(first.lines()))
                  .toList();
          Optional<Pins> cached =
              JsonCache.find(store, cacheKey(project), Pins.class)
                  .filter(_ -> usesCache && (synced.isEmpty() || !committed.isEmpty()));
          return Stream.concat(committed.stream(), cached.map(Pins::pins).stream()).toList();
        });
  }

  /// Saves the pins of the application's lock in the cache. Call this during the first sync.
  static void save(SyncProject project, DiskCacheStore store) {
    JsonCache.put(store, cacheKey(project), new Pins(toPins(project.buildableLines())));
  }

  private static Digest cacheKey(SyncProject project) {
    return Digest.ofLines(
        "first sync pins 1", PathCanonicalizer.of(project.request().input()).toString());
  }

  private static List<Pin> toPins(List<RequirementLine> lines) {
    return SyncRevision.mapPins(
        lines,
        (release, line) ->
            new Pin(release.toString(), line.allHashes().stream().map(Hash::toString).toList()));
  }

  /// Returns true if the application's lock at the first sync had the hash of this wheel's sdist,
  /// or of the published wheel itself. A matching version is not enough, because files can be added
  /// to a release later.
  boolean contains(PlannedWheel planned) {
    String release = planned.publicRelease().toString();
    List<String> hashes =
        planned.line().allHashes().stream()
            .filter(hash -> planned.lockedFile().mayHaveAnyHash(List.of(hash)))
            .map(Hash::toString)
            .toList();
    Predicate<Pin> matches =
        pin -> pin.release().equals(release) && pin.hashes().containsAll(hashes);
    return !hashes.isEmpty()
        && !sources.get().isEmpty()
        && sources.get().stream().allMatch(pins -> pins.stream().anyMatch(matches));
  }
}
