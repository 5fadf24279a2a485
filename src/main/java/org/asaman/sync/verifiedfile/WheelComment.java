package org.asaman.sync.verifiedfile;

import java.util.Optional;

/// A `# wheel:` comment in the verified file (`verified-*.txt`). It has a built wheel's file name
/// and size, so that a sync can download the wheel from `--wheels-from`.
///
/// @param inputs a digest of the wheel's sdist, build tools and settings
/// @param seal the digests that tie the wheel to the build lock; empty if it is unknown which pins
///   the wheel was built with
public record WheelComment(String fileName, long size, String inputs, Optional<WheelSeal> seal) {
  /// Returns true if this comment's seal matches `current`, the seal computed from the current
  /// build lock.
  public boolean matches(WheelSeal current) {
    return seal.filter(listed -> listed.matches(current)).isPresent();
  }

  /// Whether both comments describe the same wheel file, ignoring `inputs`.
  public boolean isSameWheel(WheelComment other) {
    return fileName.equals(other.fileName) && size == other.size && seal.equals(other.seal);
  }
}
