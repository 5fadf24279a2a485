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
/// The pins come from the commit that added the verified file, or from the cache if that file is
/// not committed yet. If both sources exist, a release must be in both.
final class FirstSyncPins {
  private final Supplier<List<List<Pin>>> sources;

  /// @param hashes the hashes of the release's locked files; empty if the lock allows any file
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
        new Lazy<>(() ->
            Stream.concat(
                    revision
                        .get()
                        .flatMap(head -> head.findFirstSynced(store))
                        .map(first -> toPins(first.lines()))
                        .stream(),
                    JsonCache.find(store, cacheKey(project), Pins.class)
                        .filter(_ -> usesCache)
                        .map(Pins::pins)
                        .stream())
                .toList());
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

  /// Whether the lock pinned a wheel's sdist, or the published wheel itself.
  ///
  /// @param needsHash true to ignore pins that have no hashes
  boolean contains(PlannedWheel planned, boolean needsHash) {
    String release = planned.lockedRelease().withoutLocal().toString();
    List<String> hashes =
        planned.line().allHashes().stream()
            .filter(hash -> UpdateBaseline.lockedFile(planned).mayHaveAnyHash(List.of(hash)))
            .map(Hash::toString)
            .toList();
    Predicate<Pin> matches =
        pin ->
            pin.release().equals(release)
                && (pin.hashes().isEmpty()
                    ? !needsHash
                    : !hashes.isEmpty() && pin.hashes().containsAll(hashes));
    return !sources.get().isEmpty()
        && sources.get().stream().allMatch(pins -> pins.stream().anyMatch(matches));
  }
}
