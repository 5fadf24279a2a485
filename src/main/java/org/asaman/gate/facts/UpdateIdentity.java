package org.asaman.gate.facts;

import org.asaman.formats.config.AcceptedFinding.LockedRelease;

/// The names under which an entry of `asaman-accepted.toml` can accept a whole update.
///
/// @param allFiles has the hashes of all files of the release
/// @param source has only the hash of the sdist; equals `allFiles` if that hash is unknown
/// @param isSelfBuilt whether the run has checked only the user's own builds, and so has read no
///   published wheel
public record UpdateIdentity(LockedRelease allFiles, LockedRelease source, boolean isSelfBuilt) {
  /// Returns what `--accept` saves, which names no file that the run has ignored.
  public LockedRelease toAccept() {
    return isSelfBuilt ? source : allFiles;
  }
}
