package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.wheel.WheelName;

/// A wheel that the lock asks for.
///
/// @param record empty for a published wheel
record SyncedWheel(Path file, Digest digest, Optional<BuildRecord> record, How how) {
  enum How {
    BUILT,
    CACHED,
    DOWNLOADED,
    KEPT
  }

  WheelName name() {
    return WheelName.parse(String.valueOf(file.getFileName()));
  }

  Hash hash() {
    return new Hash("sha256", digest.hash());
  }

  SyncedWheel asKept() {
    return new SyncedWheel(file, digest, record, How.KEPT);
  }

  Optional<String> inputs() {
    return record.map(built -> built.inputs().lockedDigest());
  }
}
