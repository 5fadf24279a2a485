package org.asaman.sync.verifiedfile;

import java.util.Optional;

/// A `# wheel:` comment in the verified file, which identifies a built wheel to download.
///
/// @param inputs a digest of the wheel's sdist, build tools and settings
/// @param seal a digest of the wheel's hash and its pins in asaman's lock, which changes if either
///   does; empty if it is unknown which pins the wheel was built with
public record WheelNote(String fileName, long size, String inputs, Optional<String> seal) {
  /// Whether both comments describe the same wheel file, ignoring `inputs`.
  public boolean isSameWheel(WheelNote other) {
    return fileName.equals(other.fileName) && size == other.size && seal.equals(other.seal);
  }
}
