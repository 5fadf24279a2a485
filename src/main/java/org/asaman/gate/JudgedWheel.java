package org.asaman.gate;

import java.util.Optional;
import org.asaman.formats.config.AcceptedFinding.LockedRelease;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.UpdateIdentity;

/// What the gate must know about a wheel to tell whether a [Waiver] applies to it.
///
/// @param isOwnBuild whether the user has built the wheel, and no index publishes it
/// @param matchesSdist whether the wheel has nothing but the content of its sdist
/// @param lastVersionWithSdist the package's newest release with an sdist, if this one has none
/// @param update the names of the update that the wheel belongs to, if it belongs to one
public record JudgedWheel(
    DistributionFileId file,
    boolean isOwnBuild,
    boolean isDirectReference,
    boolean matchesSdist,
    Optional<Version> lastVersionWithSdist,
    Optional<UpdateIdentity> update) {
  /// Returns true if the entry for the update `accepted` covers an observation on this wheel. An
  /// entry for the sdist covers a published wheel only if that wheel matches the sdist.
  boolean isCoveredBy(LockedRelease accepted, Observation seen) {
    if (update.isEmpty()) {
      return false;
    }
    if (accepted.equals(update.get().allFiles()) || accepted.equals(update.get().toAccept())) {
      return true;
    }
    return accepted.equals(update.get().source())
        && !seen.has(Fact.UNREAD_WHEEL)
        && !seen.has(Fact.HAS_NO_FILE)
        && (!ArchiveFileExtensions.isWheel(seen.archive())
            || (seen.archive().equals(file.filename()) && matchesSdist));
  }
}
