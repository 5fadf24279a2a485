package org.asaman.check.update;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.gate.facts.UpdateIdentity;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.PackageIndexClient;

/// Computes one hash over all the files of a release that the lock file allows, on any platform,
/// and one over its sdist.
final class LockedReleaseHasher {
  private LockedReleaseHasher() {}

  /// Users store these hashes in `asaman-accepted.toml`, so the formula must never change. It is
  /// the SHA-256 of the sorted hashes, with one line such as `sha256:0123…` for each.
  ///
  /// @param updates the checked files of the release
  static UpdateIdentity hash(List<PackageUpdate> updates, PackageIndexClient index) {
    SortedSet<Hash> hashes = new TreeSet<>();
    for (PackageUpdate update : updates) {
      List<Hash> allowed = listAllowedHashes(update, index);
      hashes.addAll(allowed);
      // Also include the hash of the checked file, if it is not among the allowed hashes.
      List<Hash> own =
          update.origin() == PackageUpdate.WheelOrigin.BUILT
              ? update.source().hashes()
              : FileHasher.hashFile(
                  update.wheel(),
                  Stream.concat(Stream.of("sha256"), allowed.stream().map(Hash::algorithm))
                      .toList());
      if (Collections.disjoint(own, allowed)) {
        hashes.addAll(own);
      }
    }
    PackageUpdate first = updates.getFirst();
    AcceptedFinding.LockedRelease allFiles = hash(first, hashes);
    return new UpdateIdentity(
        allFiles,
        first
            .source()
            .sha256()
            .filter(_ -> !first.source().isWheel())
            .map(sha256 -> hash(first, List.of(Hash.sha256(sha256))))
            .orElse(allFiles),
        updates.stream().allMatch(update -> update.origin() == PackageUpdate.WheelOrigin.BUILT));
  }

  private static AcceptedFinding.LockedRelease hash(PackageUpdate update, Collection<Hash> hashes) {
    return new AcceptedFinding.LockedRelease(
        update.release().withoutLocal().version(),
        Digest.ofUtf8(hashes.stream().map(hash -> hash + "\n").collect(Collectors.joining()))
            .hash());
  }

  /// Returns the hashes that the lock file lists for the release. If it lists none, returns the
  /// hashes of all the release's files on the index.
  private static List<Hash> listAllowedHashes(PackageUpdate update, PackageIndexClient index) {
    return !update.lockedHashes().isEmpty()
        ? update.lockedHashes()
        : index.listFilesFromAllIndexes(update.release().name()).stream()
            .filter(file -> file.belongsTo(update.release()))
            .flatMap(file -> file.sha256().map(Hash::sha256).stream())
            .toList();
  }
}
