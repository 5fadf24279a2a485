package org.asaman.check.update;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.index.DistributionFile;

/// Collects the facts on an update as a whole, apart from its repository: the locked archives that
/// asaman has not read, what the old release had and the update lacks, and hidden requirements.
record ReleaseEvidence(PackageUpdate update, ReleaseSource source, PreviousRelease previous) {
  List<Observation> collect(boolean fetchesAttestations) throws InterruptedException {
    List<Observation> observations = new ArrayList<>();
    findLostSdist()
        .ifPresent(finding -> observations.add(Observation.of(finding, Set.of(Fact.LOST_SDIST))));
    for (String wheel : update.otherFiles().unreadWheels()) {
      observations.add(
          describeUnread(wheel, Fact.UNREAD_WHEEL, "has a locked wheel that could not be read: "));
    }
    for (String hash : update.otherFiles().missingHashes()) {
      observations.add(
          describeUnread(
              hash, Fact.HAS_NO_FILE, "has a locked hash for which the index has no file: "));
    }
    if (fetchesAttestations) {
      previous
          .findLostAttestation()
          .ifPresent(
              finding -> observations.add(Observation.of(finding, Set.of(Fact.LOST_ATTESTATION))));
    }
    observations.addAll(
        update.hiddenRequirements().collect(update.release(), source.resources().fetcher()));
    return observations;
  }

  /// Returns a finding if the update has neither a commit nor an sdist, but the previous release
  /// had an sdist. Otherwise an uploader could avoid every comparison by omitting the sdist.
  private Optional<VerificationFinding> findLostSdist() {
    return previous
        .version()
        .filter(_ ->
            !source.hasCommit()
                && !update.ignoresSdist()
                && update.source().isWheel()
                && previous.findSource().filter(DistributionFile::isWheel).isEmpty())
        .map(version ->
            RiskyPackageUpdateDetector.describeLostSdist(version).toFinding(update.release()));
  }

  private Observation describeUnread(String archive, Fact fact, String description) {
    return Observation.ofFile(
        archive,
        "",
        Set.of(fact),
        new RiskyWheelCapabilities.Ability(
                ReasonCode.UNREAD_FILE.with(archive), description + archive)
            .toFinding(update.release()));
  }
}
