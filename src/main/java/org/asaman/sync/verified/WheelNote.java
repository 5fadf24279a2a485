package org.asaman.sync.verified;

import java.util.Optional;

/// What a verified file says of an own wheel, so that others can take it without its build record.
///
/// @param inputs the digest of the inputs in its record
/// @param seal a digest of its hash and of what the lock pins for it. It no longer fits if either
///   changes. Empty if nothing shows that they belong together; then only `inputs` is written
public record WheelNote(String fileName, long size, String inputs, Optional<String> seal) {
  /// Whether both notes make a sync fetch the same file.
  public boolean isSameWheel(WheelNote other) {
    return fileName.equals(other.fileName) && size == other.size && seal.equals(other.seal);
  }
}
