package org.asaman.proof.recipe;

import java.time.Duration;
import java.util.Optional;

/// How a wheel was rebuilt on this machine.
///
/// @param backend what the published wheel says it was written by
/// @param recipe the one that came nearest
/// @param image the family of manylinux images whose compiler an unproven wheel names
public record RebuildAttempt(
    String backend,
    Optional<Recipe> recipe,
    Optional<Rebuilt> rebuilt,
    Optional<String> image,
    int tries,
    Duration time,
    Optional<InputsUsed> inputs) {
  public RebuildAttempt(
      String backend,
      Optional<Recipe> recipe,
      Optional<Rebuilt> rebuilt,
      Optional<String> image,
      int tries,
      Duration time) {
    this(backend, recipe, rebuilt, image, tries, time, Optional.empty());
  }

  public static final RebuildAttempt NONE =
      new RebuildAttempt(
          "", Optional.empty(), Optional.empty(), Optional.empty(), 0, Duration.ZERO);

  public RebuildAttempt withoutRecipe() {
    return new RebuildAttempt(backend, Optional.empty(), Optional.empty(), image, tries, time);
  }

  public RebuildAttempt with(InputsUsed used) {
    return new RebuildAttempt(backend, recipe, rebuilt, image, tries, time, Optional.of(used));
  }
}
