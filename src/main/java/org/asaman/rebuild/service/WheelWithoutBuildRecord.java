package org.asaman.rebuild.service;

import java.util.List;
import java.util.Optional;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.index.FileHasher;

/// A wheel in the user's wheelhouse that has no `.build.json` file. asaman writes that file for
/// every wheel it builds, so this wheel is assumed to come from the index.
record WheelWithoutBuildRecord(WheelToVerify.OnDisk wheel, ExpectedBuildInputs expectedInputs) {

  Optional<WheelVerificationResult> findLockViolation() {
    // The lock file must allow the published wheel. Otherwise, an attacker could delete a build
    // record to change how a wheel is checked.
    List<Hash> allowedHashes =
        expectedInputs.line().map(RequirementLine::wheelHashes).orElse(List.of());
    if (expectedInputs.lockedPins().isPresent()
        && expectedInputs.line().isPresent()
        && !expectedInputs.installer().config().onlyBinary().contains(wheel.name().name())) {
      return rejectWithReason(
          Message.of("the wheel has no build record (.build.json)")
              .withCause(expectedInputs.authoritativeFile() + " requires a build from source")
              .withHints(
                  rebuildHint(),
                  expectedInputs
                      .installer()
                      .config()
                      .settingsFile()
                      .globalHint(
                          "to use the index's wheel instead",
                          "only-binary",
                          List.of(wheel.name().name().value())),
                  SyncedProjectHints.syncOrLock(
                      "after changing that setting, run",
                      ShellQuoter.quote(expectedInputs.file().toString()))));
    }
    return allowedHashes.isEmpty() || FileHasher.matchesAny(wheel.path(), allowedHashes)
        ? Optional.empty()
        : rejectWithReason(
            Message.of("the wheel's origin is unknown")
                .withCause(
                    "it has no build record (.build.json), and its hash is not in "
                        + expectedInputs.file())
                .withHints(rebuildHint()));
  }

  private Hint rebuildHint() {
    return Hint.of("delete " + wheel.path() + ", then rerun `asaman sync` or `asaman build`");
  }

  private Optional<WheelVerificationResult> rejectWithReason(Message reason) {
    return Optional.of(
        WheelVerificationResult.ofFailure(
            DistributionFileId.of(wheel.name(), wheel.digest().hash()),
            WheelMatchLevel.UNKNOWN,
            reason,
            VerificationResultCause.OTHER_INPUTS));
  }

  /// If `result` is for this wheel, returns a copy that states whether the lock file lists the
  /// package. Otherwise returns `result` unchanged.
  WheelVerificationResult addLockStatus(WheelVerificationResult result) {
    BuildInputOrigin.LockStatus lockStatus =
        expectedInputs.line().isEmpty()
            ? BuildInputOrigin.LockStatus.NOT_IN_LOCK
            : BuildInputOrigin.LockStatus.PUBLISHED;
    return result.artifact().filename().equals(wheel.name().fileName())
            && !result.hasCause(VerificationResultCause.OTHER_INPUTS)
        ? result.withProvenance(BuildInputOrigin.forPublishedWheel(lockStatus, Optional.empty()))
        : result;
  }
}
