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
/// @param update the hashes that identify the release in `asaman-accepted.toml`, if the wheel is
///   checked as a dependency update
public record JudgedWheel(
    DistributionFileId file,
    boolean isOwnBuild,
    boolean isDirectReference,
    boolean matchesSdist,
    Optional<Version> lastVersionWithSdist,
    Optional<UpdateIdentity> update) {
  /// Returns true if the user's acceptance of a whole release covers an observation on this wheel.
  /// If the user accepted only the sdist, a published wheel is covered only if it matches that
  /// sdist.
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
