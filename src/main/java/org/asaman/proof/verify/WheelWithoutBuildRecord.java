package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.CheckNotRunResult;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.recipe.UsedRebuildInputs;

/// A wheel without a record among the user's own. It is verified as a published wheel, but only if
/// the lock takes that one: deleting a record must not change how a wheel is checked.
record WheelWithoutBuildRecord(WheelToVerify.OnDisk wheel, ExpectedBuildInputs expected) {
  Optional<WheelVerificationResult> refusal() {
    List<Hash> allowed = expected.line().map(RequirementLine::wheelHashes).orElse(List.of());
    if (expected.lockedPins().isPresent()
        && expected.line().isPresent()
        && !expected.installer().config().onlyBinary().contains(wheel.name().name())) {
      return refusal(
          "has no build record, and %s builds it from source; delete it and run asaman build, or run asaman lock --only-binary %s"
              .formatted(expected.authoritativeFile(), wheel.name().name()));
    }
    return allowed.isEmpty() || FileHasher.matchesAny(wheel.path(), allowed)
        ? Optional.empty()
        : refusal(
            "has neither a build record nor a hash of "
                + expected.file()
                + "; delete it, and run asaman build");
  }

  private Optional<WheelVerificationResult> refusal(String why) {
    return Optional.of(
        WheelVerificationResult.of(
            DistributionFileId.of(wheel.name(), wheel.digest().hash()),
            new CheckNotRunResult(
                why, List.of(MismatchOrFailureCause.OTHER_INPUTS), List.of(), List.of())));
  }

  /// Marks its result, so that the summary names it.
  WheelVerificationResult mark(WheelVerificationResult result) {
    UsedRebuildInputs.Kind kind =
        expected.line().isEmpty()
            ? UsedRebuildInputs.Kind.NOT_IN_LOCK
            : UsedRebuildInputs.Kind.PUBLISHED;
    return result.artifact().filename().equals(wheel.name().fileName())
            && !result.has(MismatchOrFailureCause.OTHER_INPUTS)
        ? result.with(result.attempt().with(UsedRebuildInputs.ofPublished(kind, Optional.empty())))
        : result;
  }
}
