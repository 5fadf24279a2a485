package org.asaman.sync.verified;

import java.util.Optional;

/// A verified file's comment about a built wheel. It lets a sync use the wheel without its record.
///
/// @param inputs the digest of the build inputs in the wheel's build record
/// @param seal a digest of the wheel's hash and its locked pins, which changes if either does.
///   Empty if nothing ties the wheel to these pins; only `inputs` is then written to the file
public record WheelNote(String fileName, long size, String inputs, Optional<String> seal) {
  /// Whether both notes identify the same wheel to fetch, ignoring `inputs`.
  public boolean isSameWheel(WheelNote other) {
    return fileName.equals(other.fileName) && size == other.size && seal.equals(other.seal);
  }
}
