package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.store.Store;
import org.asaman.formats.archive.Limits;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.wheel.Wheel;
import org.asaman.formats.wheel.WheelName;

/// A wheel that the lock asks for.
///
/// @param inputs the digest of what it was built from; empty for a published wheel, and for one
///   that neither a record nor the verified file explains
record SyncedWheel(
    Path file, Digest digest, Optional<BuildRecord> record, Optional<String> inputs, How how) {
  SyncedWheel(Path file, Digest digest, Optional<BuildRecord> record, How how) {
    this(file, digest, record, record.map(built -> built.inputs().lockedDigest()), how);
  }

  /// A wheel without a record that lies in the cache.
  static SyncedWheel stored(Store store, String fileName, Digest content, How how) {
    return new SyncedWheel(store.withName(content, fileName), content, Optional.empty(), how);
  }

  enum How {
    BUILT,
    CACHED,
    /// A published wheel, from its index.
    DOWNLOADED,
    /// From a place of `--wheels-from`.
    FETCHED,
    KEPT,
    /// Only the verified file names it, and its file is not there.
    LISTED
  }

  WheelName name() {
    return WheelName.parse(String.valueOf(file.getFileName()));
  }

  Hash hash() {
    return new Hash("sha256", digest.hash());
  }

  SyncedWheel asKept() {
    return new SyncedWheel(file, digest, record, inputs, How.KEPT);
  }

  SyncedWheel withInputs(String known) {
    return new SyncedWheel(file, digest, record, Optional.of(known), how);
  }

  boolean isOwn() {
    return inputs.isPresent();
  }

  boolean exists() {
    return how != How.LISTED;
  }

  /// A new name could give a proved wheel to another Python.
  boolean hasItsName() {
    try (Wheel opened = Wheel.open(file, Limits.DEFAULT)) {
      return Set.copyOf(MetadataHeaders.parse(opened.info("WHEEL")).all("Tag"))
          .equals(name().tags().stream().map(Object::toString).collect(Collectors.toSet()));
    } catch (AsamanException _) {
      return false;
    }
  }
}
