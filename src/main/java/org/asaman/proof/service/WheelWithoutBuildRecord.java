package org.asaman.proof.service;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.result.CheckNotRunResult;
import org.asaman.proof.result.DistributionFileId;
import org.asaman.proof.result.MismatchOrFailureCause;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.recipe.UsedRebuildInputs;

/// A wheel in the user's wheelhouse that has no build record.
///
/// Such a wheel is verified as a published wheel, but only if the lock file allows the published
/// wheel. Otherwise, deleting a build record would be a way to change how a wheel is checked.
record WheelWithoutBuildRecord(WheelToVerify.OnDisk wheel, ExpectedBuildInputs expectedInputs) {
  Optional<WheelVerificationResult> findLockViolation() {
    List<Hash> allowedHashes =
        expectedInputs.line().map(RequirementLine::wheelHashes).orElse(List.of());
    if (expectedInputs.lockedPins().isPresent()
        && expectedInputs.line().isPresent()
        && !expectedInputs.installer().config().onlyBinary().contains(wheel.name().name())) {
      return rejectWithReason(
          "has no build record, and %s builds it from source; delete it and run asaman build, or run asaman lock --only-binary %s"
              .formatted(expectedInputs.authoritativeFile(), wheel.name().name()));
    }
    return allowedHashes.isEmpty() || FileHasher.matchesAny(wheel.path(), allowedHashes)
        ? Optional.empty()
        : rejectWithReason(
            "has neither a build record nor a hash of "
                + expectedInputs.file()
                + "; delete it, and run asaman build");
  }

  private Optional<WheelVerificationResult> rejectWithReason(String reason) {
    return Optional.of(
        WheelVerificationResult.of(
            DistributionFileId.of(wheel.name(), wheel.digest().hash()),
            new CheckNotRunResult(
                reason, List.of(MismatchOrFailureCause.OTHER_INPUTS), List.of(), List.of())));
  }

  /// Labels this wheel's result as "published" or "not in the lock file", so that the summary lists
  /// the wheel.
  WheelVerificationResult labelResultForSummary(WheelVerificationResult result) {
    UsedRebuildInputs.LockCoverage kind =
        expectedInputs.line().isEmpty()
            ? UsedRebuildInputs.LockCoverage.NOT_IN_LOCK
            : UsedRebuildInputs.LockCoverage.PUBLISHED;
    return result.artifact().filename().equals(wheel.name().fileName())
            && !result.hasCause(MismatchOrFailureCause.OTHER_INPUTS)
        ? result.withLocalRebuild(
            result
                .localRebuild()
                .withInputs(UsedRebuildInputs.forPublishedWheel(kind, Optional.empty())))
        : result;
  }
}
