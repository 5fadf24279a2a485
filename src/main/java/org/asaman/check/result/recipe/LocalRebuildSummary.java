package org.asaman.check.result.recipe;

import java.time.Duration;
import java.util.Optional;

/// Describes the attempts to rebuild a wheel on this machine.
///
/// @param wheelGenerator the tool that built the published wheel, according to the wheel's metadata
/// @param recipe the build settings that gave the closest match
/// @param manylinuxImage a container image, such as `manylinux2014`, in which the user can retry
///   with the publisher's compiler
/// @param provenance where the wheel comes from, if it is in the user's wheelhouse
public record LocalRebuildSummary(
    String wheelGenerator,
    Optional<RebuildRecipe> recipe,
    Optional<RebuiltWheelInfo> rebuiltWheel,
    Optional<String> manylinuxImage,
    int attemptCount,
    Duration duration,
    Optional<BuildInputOrigin> provenance) {
  public LocalRebuildSummary(
      String wheelGenerator,
      Optional<RebuildRecipe> recipe,
      Optional<RebuiltWheelInfo> rebuiltWheel,
      Optional<String> manylinuxImage,
      int attemptCount,
      Duration duration) {
    this(
        wheelGenerator,
        recipe,
        rebuiltWheel,
        manylinuxImage,
        attemptCount,
        duration,
        Optional.empty());
  }

  public static final LocalRebuildSummary NONE =
      new LocalRebuildSummary(
          "", Optional.empty(), Optional.empty(), Optional.empty(), 0, Duration.ZERO);

  public LocalRebuildSummary withoutRecipe() {
    return new LocalRebuildSummary(
        wheelGenerator, Optional.empty(), Optional.empty(), manylinuxImage, attemptCount, duration);
  }

  public LocalRebuildSummary withProvenance(BuildInputOrigin newProvenance) {
    return new LocalRebuildSummary(
        wheelGenerator,
        recipe,
        rebuiltWheel,
        manylinuxImage,
        attemptCount,
        duration,
        Optional.of(newProvenance));
  }
}
