package org.asaman.sync.update;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.SyncProject;

/// The releases that the application's lock pinned at its first sync, in all groups and for all
/// Pythons and platforms. When a later sync first builds such a release, it does not count as an
/// update.
///
/// The pins come from [git][SyncRevision#listFirstSyncs], or from the cache if no commit has the
/// verified file. If both sources exist, a release must be in both.
final class FirstSyncPins {
  private final Supplier<List<List<Pin>>> sources;

  /// @param hashes the hashes of the release's locked files
  record Pin(String release, List<String> hashes) {}

  record Pins(List<Pin> pins) {}

  /// @param revision supplies the commit whose history has the first sync
  /// @param usesCache false for a verification, which trusts only git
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

  /// Saves the pins of a project whose first sync is under way.
  static void save(SyncProject project, DiskCacheStore store) {
    JsonCache.put(store, cacheKey(project), new Pins(toPins(project.buildableLines())));
  }

  private static Digest cacheKey(SyncProject project) {
    return Digest.ofLines(
        "first sync pins 1", PathCanonicalizer.of(project.request().input()).toString());
  }

  private static List<Pin> toPins(List<RequirementLine> lines) {
    return lines.stream()
        .flatMap(line ->
            DependencyToVerify.of(line)
                .map(pin ->
                    new Pin(
                        pin.release().withoutLocal().toString(),
                        line.allHashes().stream().map(Hash::toString).toList()))
                .stream())
        .toList();
  }

  /// Whether the lock had the hash of a wheel's sdist, or of the published wheel itself. Without a
  /// hash, the file may have been uploaded since.
  boolean contains(PlannedWheel planned) {
    String release = planned.lockedRelease().withoutLocal().toString();
    List<String> hashes =
        planned.line().allHashes().stream()
            .filter(hash -> UpdateBaseline.lockedFile(planned).mayHaveAnyHash(List.of(hash)))
            .map(Hash::toString)
            .toList();
    Predicate<Pin> matches =
        pin -> pin.release().equals(release) && pin.hashes().containsAll(hashes);
    return !hashes.isEmpty()
        && !sources.get().isEmpty()
        && sources.get().stream().allMatch(pins -> pins.stream().anyMatch(matches));
  }
}
