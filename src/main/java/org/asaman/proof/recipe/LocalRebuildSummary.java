package org.asaman.proof.recipe;

import java.time.Duration;
import java.util.Optional;

/// How a wheel was rebuilt on this machine.
///
/// @param wheelGenerator what the published wheel says it was written by
/// @param recipe the one that came nearest
/// @param manylinuxImage the family of manylinux images whose compiler an unproven wheel names
public record LocalRebuildSummary(
    String wheelGenerator,
    Optional<RebuildRecipe> recipe,
    Optional<RebuiltWheelInfo> rebuiltWheel,
    Optional<String> manylinuxImage,
    int attemptCount,
    Duration duration,
    Optional<UsedRebuildInputs> inputs) {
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

  public LocalRebuildSummary withInputs(UsedRebuildInputs usedInputs) {
    return new LocalRebuildSummary(
        wheelGenerator,
        recipe,
        rebuiltWheel,
        manylinuxImage,
        attemptCount,
        duration,
        Optional.of(usedInputs));
  }
}
