package org.asaman.sync.verifiedfile;

import java.util.Optional;

/// Digests that tie a wheel in the [VerifiedFile] to the build lock entry that it was built from.
///
/// There are two, so that a sync can tell whether only the files of a build tool have changed.
///
/// @param wheelAndPins a digest of the wheel's hash, its sdist, its settings and the versions of
///   its build tools
/// @param toolFiles a digest of the names and hashes of its build tools' files; empty if an older
///   asaman version wrote the seal
public record WheelSeal(String wheelAndPins, Optional<String> toolFiles) {
  /// Returns true if this seal from the verified file matches `current`, which is computed from the
  /// current build lock. An old seal without `toolFiles` matches any tool files.
  public boolean matches(WheelSeal current) {
    return wheelAndPins.equals(current.wheelAndPins)
        && (toolFiles.isEmpty() || toolFiles.equals(current.toolFiles));
  }

  /// Returns the seal in the format of a `# wheel:` comment.
  @Override
  public String toString() {
    return wheelAndPins + toolFiles.map("-"::concat).orElse("");
  }
}
