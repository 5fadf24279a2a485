package org.asaman.proof.recipe;

import java.time.Duration;
import java.util.Optional;

/// How a wheel was rebuilt on this machine.
///
/// @param backend what the published wheel says it was written by
/// @param recipe the one that came nearest
/// @param image the family of manylinux images whose compiler an unproven wheel names
public record LocalRebuildSummary(
    String backend,
    Optional<RebuildRecipe> recipe,
    Optional<RebuiltWheelInfo> rebuilt,
    Optional<String> image,
    int tries,
    Duration time,
    Optional<UsedRebuildInputs> inputs) {
  public LocalRebuildSummary(
      String backend,
      Optional<RebuildRecipe> recipe,
      Optional<RebuiltWheelInfo> rebuilt,
      Optional<String> image,
      int tries,
      Duration time) {
    this(backend, recipe, rebuilt, image, tries, time, Optional.empty());
  }

  public static final LocalRebuildSummary NONE =
      new LocalRebuildSummary(
          "", Optional.empty(), Optional.empty(), Optional.empty(), 0, Duration.ZERO);

  public LocalRebuildSummary withoutRecipe() {
    return new LocalRebuildSummary(backend, Optional.empty(), Optional.empty(), image, tries, time);
  }

  public LocalRebuildSummary with(UsedRebuildInputs used) {
    return new LocalRebuildSummary(backend, recipe, rebuilt, image, tries, time, Optional.of(used));
  }
}
