package org.asaman.proof.check.update;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;

/// Identifies the files that a lock lets an installer take for one release, on any machine.
final class LockedReleaseHasher {
  private LockedReleaseHasher() {}

  /// Users store this hash in `asaman-accepted.toml`, so the formula must never change. It is the
  /// SHA-256 of the sorted hashes, with one line such as `sha256:0123…` for each.
  ///
  /// @param updates the checked files of the release
  static AcceptedFinding.LockedRelease hash(List<PackageUpdate> updates, PackageIndexClient index) {
    SortedSet<Hash> hashes = new TreeSet<>();
    for (PackageUpdate update : updates) {
      List<Hash> allowed = listAllowedHashes(update, index);
      hashes.addAll(allowed);
      // Add the checked file's own hash if neither the lock nor the index has it.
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
    return new AcceptedFinding.LockedRelease(
        updates.getFirst().release().withoutLocal().version(),
        Digest.ofUtf8(hashes.stream().map(hash -> hash + "\n").collect(Collectors.joining()))
            .hash());
  }

  /// A lock without hashes allows every file that the index lists.
  private static List<Hash> listAllowedHashes(PackageUpdate update, PackageIndexClient index) {
    return !update.lockedHashes().isEmpty()
        ? update.lockedHashes()
        : index.listFilesFromAllIndexes(update.release().name()).stream()
            .filter(file -> file.belongsTo(update.release()))
            .flatMap(file -> file.sha256().map(Hash::sha256).stream())
            .toList();
  }
}
