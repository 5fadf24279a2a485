package org.asaman.rebuild.reproducibility;

import java.util.Collection;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.steps.rebuild.VariedConditionsWheelRebuilder;
import org.asaman.build.steps.rebuild.VariedConditionsWheelRebuilder.RebuildResult;
import org.asaman.build.steps.wheel.BuiltWheel;

/// Rebuilds one wheel under different conditions, such as another clock time or locale.
///
/// @param usesRandomTempFileNames true to let temporary files have random names, which asaman
///   normally makes deterministic
record ReproducibilityTestRebuilder(
    VariedConditionsWheelRebuilder rebuilder,
    BuiltWheel originalWheel,
    boolean usesRandomTempFileNames) {
  /// The time at which the clock is frozen while other build conditions are varied.
  private static final String FROZEN_CLOCK_TIME = "2027-02-03T04:05:06Z";

  /// Rebuilds the wheel with the given build conditions changed.
  ///
  /// @param round selects the values to try, such as 1 CPU in the first round and 7 in the second
  /// @param freezeClock true to build at a fixed time; ignored if the clock is being varied
  /// @param nonce a number added to the cache key so that an identical build runs again, or 0 to
  ///   leave the key unchanged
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
    // Set the clock last, because its value depends on the time zone, which another variation may
    // change.
    if (variations.contains(BuildConditionVariation.CLOCK)) {
      variant = BuildConditionVariation.CLOCK.apply(variant, round);
    } else if (freezeClock) {
      variant = BuildConditionVariation.withFrozenClock(variant, FROZEN_CLOCK_TIME);
    }
    return rebuilder.rebuild(originalWheel, variant);
  }

  /// Rebuilds the wheel with an extra, meaningless environment variable, to detect builds that
  /// embed their whole environment.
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
