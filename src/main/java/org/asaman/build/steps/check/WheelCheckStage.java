package org.asaman.build.steps.check;

import java.util.List;
import java.util.function.Function;

/// A point in a build or a sync at which wheel checks run, such as "right after the build".
///
/// @param <C> the context that is passed to the constructor of each check
/// @param <W> the type of wheel that the checks receive
public final class WheelCheckStage<C, W> {
  /// A check's constructor, and the stage at which the check runs.
  public record Entry<C, W>(WheelCheckStage<C, W> stage, Function<C, WheelCheck<W>> constructor) {}

  /// Returns the entry for a check that runs at this stage.
  public Entry<C, W> runs(Function<C, WheelCheck<W>> constructor) {
    return new Entry<>(this, constructor);
  }

  /// Returns the constructors of this stage's checks, in the order of `entries`.
  @SuppressWarnings("unchecked") // An entry has the type arguments of its stage.
  public List<Function<C, WheelCheck<W>>> select(List<Entry<?, ?>> entries) {
    return entries.stream()
        .filter(entry -> entry.stage().equals(this))
        .map(entry -> ((Entry<C, W>) entry).constructor())
        .toList();
  }
}
