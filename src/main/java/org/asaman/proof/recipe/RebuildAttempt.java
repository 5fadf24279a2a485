package org.asaman.proof.recipe;

import java.time.Duration;
import java.util.Optional;

/// How a wheel was rebuilt on this machine.
///
/// @param backend what the published wheel says it was written by
/// @param recipe the one that came nearest
public record RebuildAttempt(
    String backend, Optional<Recipe> recipe, Optional<Rebuilt> rebuilt, int tries, Duration time) {
  public static final RebuildAttempt NONE =
      new RebuildAttempt("", Optional.empty(), Optional.empty(), 0, Duration.ZERO);
}
