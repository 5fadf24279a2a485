package org.asaman.proof.result;

import org.asaman.formats.config.AcceptedFinding.LockedRelease;
import org.asaman.formats.requirements.ArchiveFileExtensions;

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

  /// Returns true if the entry for `accepted` covers an observation on `wheel`. An entry for the
  /// sdist covers a published wheel only if that wheel has nothing but the content of the sdist.
  public boolean isCoveredBy(
      LockedRelease accepted, Observation seen, WheelVerificationResult wheel) {
    if (accepted.equals(allFiles) || accepted.equals(toAccept())) {
      return true;
    }
    if (!accepted.equals(source) || seen.has(Fact.UNREAD_WHEEL) || seen.has(Fact.HAS_NO_FILE)) {
      return false;
    }
    return !ArchiveFileExtensions.isWheel(seen.archive())
        || (seen.archive().equals(wheel.artifact().filename()) && matchesSdist(wheel));
  }

  private static boolean matchesSdist(WheelVerificationResult wheel) {
    return wheel.wheelComparison() instanceof QuickVerificationResult quickCheck
        ? quickCheck.isExplainedBySdist() && !quickCheck.hasMachineCode()
        : wheel.matchLevel().isAtLeastAsGoodAs(WheelMatchLevel.REPACKED);
  }
}
