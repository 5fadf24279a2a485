package org.asaman.proof.stress;

import java.util.Collection;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.rebuild.VariedConditionsWheelRebuilder;
import org.asaman.engine.build.rebuild.VariedConditionsWheelRebuilder.RebuildResult;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.execution.action.SandboxExecutionSettings;

/// Rebuilds one wheel with variations.
///
/// @param usesRandomTempFileNames whether temporary files have names of their own, as without
///   protection
record BuildConditionVariationRunner(
    VariedConditionsWheelRebuilder rebuilder,
    BuiltWheel originalWheel,
    boolean usesRandomTempFileNames) {
  /// Where the clock stands still when it is not what is varied.
  private static final String FROZEN_CLOCK_TIME = "2027-02-03T04:05:06Z";

  /// @param freezeClock whether the clock stands still, unless it is one of the variations
  /// @param nonce tells rebuilds apart in which nothing else is different
  RebuildResult rebuildWith(
      Collection<BuildConditionVariation> variations,
      ReproducibilityCheckRound round,
      boolean freezeClock,
      int nonce)
      throws InterruptedException {
    BuildVariant variant = createBaselineVariant();
    if (nonce > 0) {
      variant = variant.withExecutionProperty(SandboxExecutionSettings.NONCE, "" + nonce);
    }
    for (BuildConditionVariation variation : variations) {
      if (variation != BuildConditionVariation.CLOCK) {
        variant = variation.apply(variant, round);
      }
    }
    // The clock comes last: how it is set depends on the time zone.
    if (variations.contains(BuildConditionVariation.CLOCK)) {
      variant = BuildConditionVariation.CLOCK.apply(variant, round);
    } else if (freezeClock) {
      variant = BuildConditionVariation.withFrozenClock(variant, FROZEN_CLOCK_TIME);
    }
    return rebuilder.rebuild(originalWheel, variant);
  }

  /// A rebuild with one more environment variable, which means nothing to anyone.
  RebuildResult rebuildWithDummyVariable(boolean freezeClock) throws InterruptedException {
    BuildVariant variant = createBaselineVariant().withVariable("ASAMAN_MEANS_NOTHING", "1");
    return rebuilder.rebuild(
        originalWheel,
        freezeClock
            ? BuildConditionVariation.withFrozenClock(variant, FROZEN_CLOCK_TIME)
            : variant);
  }

  private BuildVariant createBaselineVariant() {
    return usesRandomTempFileNames
        ? BuildVariant.NONE.withRunnerOption("random_temporary_names", true)
        : BuildVariant.NONE;
  }
}
