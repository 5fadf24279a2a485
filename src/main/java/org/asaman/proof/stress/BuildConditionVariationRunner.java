package org.asaman.proof.stress;

import java.util.Collection;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.rebuild.VariedConditionsWheelRebuilder;
import org.asaman.engine.build.rebuild.VariedConditionsWheelRebuilder.RebuildResult;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.execution.action.SandboxExecutionSettings;

/// Rebuilds one wheel with variations.
///
/// @param freeNames whether temporary files have names of their own, as without protection
record BuildConditionVariationRunner(
    VariedConditionsWheelRebuilder rebuilds, BuiltWheel ready, boolean freeNames) {
  /// Where the clock stands still when it is not what is varied.
  private static final String STOPPED = "2027-02-03T04:05:06Z";

  /// @param stopped whether the clock stands still, unless it is one of the variations
  /// @param turn tells rebuilds apart in which nothing else is different
  RebuildResult of(
      Collection<BuildConditionVariation> variations,
      ReproducibilityCheckRound round,
      boolean stopped,
      int turn)
      throws InterruptedException {
    BuildVariant variant = plain();
    if (turn > 0) {
      variant = variant.withExecutionProperty(SandboxExecutionSettings.NONCE, "" + turn);
    }
    for (BuildConditionVariation variation : variations) {
      if (variation != BuildConditionVariation.CLOCK) {
        variant = variation.apply(variant, round);
      }
    }
    // The clock comes last: how it is set depends on the time zone.
    if (variations.contains(BuildConditionVariation.CLOCK)) {
      variant = BuildConditionVariation.CLOCK.apply(variant, round);
    } else if (stopped) {
      variant = BuildConditionVariation.withClockStopped(variant, STOPPED);
    }
    return rebuilds.rebuild(ready, variant);
  }

  /// A rebuild with one more environment variable, which means nothing to anyone.
  RebuildResult withAnyVariable(boolean stopped) throws InterruptedException {
    BuildVariant variant = plain().withVariable("ASAMAN_MEANS_NOTHING", "1");
    return rebuilds.rebuild(
        ready, stopped ? BuildConditionVariation.withClockStopped(variant, STOPPED) : variant);
  }

  private BuildVariant plain() {
    return freeNames
        ? BuildVariant.NONE.withRunnerOption("random_temporary_names", true)
        : BuildVariant.NONE;
  }
}
