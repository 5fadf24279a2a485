package org.asaman.evidence;

import java.util.List;
import java.util.Optional;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.check.result.recipe.LocalRebuildSummary;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.gate.VerificationStrictness;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.project.WheelWithBuildRecord;

/// Writes signed attestations for wheel verification results.
///
/// @param results the results before applying any policy, so that the signer's settings, such as
///   `--strict`, do not affect the attestations
/// @param locallyBuiltWheels the verified wheels that asaman built, with their build records
/// @param store the cache that holds the attestations downloaded from trusted builders
public record VerificationAttestationWriter(
    List<WheelVerificationResult> results,
    List<WheelWithBuildRecord> locallyBuiltWheels,
    DiskCacheStore store) {
  private static final int MAX_MINOR_FINDINGS = 100;

  /// Writes attestations for the wheels that were rebuilt, either locally or by trusted builders. A
  /// result against a local sdist neither adds nor removes one, as it is not about the published
  /// release.
  public void writeTo(AttestationDirectory attestationDirectory) {
    results.stream()
        .filter(wheelResult -> !(wheelResult.wheelComparison() instanceof QuickVerificationResult))
        .filter(wheelResult -> wheelResult.publication().localSdist().isEmpty())
        .forEach(wheelResult -> writeAttestation(wheelResult, attestationDirectory));
  }

  private void writeAttestation(
      WheelVerificationResult wheelResult, AttestationDirectory attestationDirectory) {
    Optional<TrustedBuilderResults> builderResults = wheelResult.builderResults();
    DistributionFileId artifact = wheelResult.artifact();
    WheelVerificationResult strictResult =
        wheelResult.ratedAt(VerificationStrictness.MINOR_FINDINGS_FAIL);
    LocalRebuildSummary rebuildSummary = wheelResult.localRebuild();
    Optional<WheelWithBuildRecord> locallyBuiltWheel = findLocallyBuiltWheel(wheelResult);
    builderResults.ifPresent(
        builderVotes -> copyBuilderAttestations(builderVotes, attestationDirectory));
    // A downloaded wheel gets no attestation if it differs from the index's copy.
    if (rebuildSummary.rebuiltWheel().isPresent()
        && wheelResult.publication().status() == WheelPublicationInfo.Status.PUBLISHED) {
      attestationDirectory.addRebuildProvenance(
          rebuildSummary.recipe().orElseThrow(),
          rebuildSummary.rebuiltWheel().get(),
          new SlsaProvenance.PublishedWheelComparison(
              artifact.filename(),
              artifact.sha256(),
              strictResult.matchLevel(),
              strictResult.summary(),
              Optional.of(wheelResult.matchLevel())
                  .filter(result -> result != strictResult.matchLevel()),
              wheelResult.minorFindings().stream()
                  .limit(MAX_MINOR_FINDINGS)
                  .map(finding ->
                      DisplayTextSanitizer.truncate(
                          VerificationMessageFormatter.describeWithPath(finding), 500))
                  .toList(),
              wheelResult.hasCause(VerificationResultCause.OTHER_INSTRUCTIONS),
              FindingType.RULES_VERSION,
              strictResult.repositoryCheck()),
          builderResults);
    } else if (locallyBuiltWheel.isPresent()) {
      rebuildSummary
          .provenance()
          .flatMap(BuildInputOrigin::rebuildRecord)
          .ifPresent(record ->
              attestationDirectory.addBuildProvenance(record, locallyBuiltWheel.get().wheel()));
    } else if (!wheelResult.isAltered()
        && builderResults.filter(TrustedBuilderResults::wasReproducedByOthers).isPresent()) {
      attestationDirectory.updateVerificationSummary(
          artifact.wheelName().orElseThrow(),
          artifact.sha256(),
          Optional.empty(),
          Optional.empty(),
          builderResults,
          strictResult.repositoryCheck());
    } else {
      artifact.wheelName().ifPresent(attestationDirectory::deleteVerificationSummary);
    }
  }

  /// Copies the attestations of the trusted builders that reproduced the wheel into
  /// `attestationDirectory`, so that others can check them too.
  private void copyBuilderAttestations(
      TrustedBuilderResults builderResults, AttestationDirectory attestationDirectory) {
    builderResults.confirmingResults().stream()
        .flatMap(vote -> vote.statement().stream())
        .forEach(file ->
            store
                .findBySha256(file.sha256())
                .ifPresent(digest ->
                    attestationDirectory.copyFile(file.path(), store.verifiedPath(digest))));
  }

  /// Returns true if the result is for a wheel that was downloaded into the user's wheelhouse
  /// instead of built, as with `only-binary`.
  public boolean isDownloadedWheelInWheelhouse(WheelVerificationResult wheelResult) {
    return wheelResult.hasLockStatus(BuildInputOrigin.LockStatus.PUBLISHED)
        || wheelResult.hasLockStatus(BuildInputOrigin.LockStatus.HASH_ONLY)
        || (!locallyBuiltWheels.isEmpty()
            && !wheelResult.artifact().filename().isEmpty()
            && findLocallyBuiltWheel(wheelResult).isEmpty());
  }

  public Optional<WheelWithBuildRecord> findLocallyBuiltWheel(WheelVerificationResult wheelResult) {
    return locallyBuiltWheels.stream()
        .filter(builtWheel -> builtWheel.digest().hash().equals(wheelResult.artifact().sha256()))
        .findFirst();
  }
}
