package org.asaman.engine.execution.action;

import java.time.Duration;

/// The time limits of an action.
///
/// @param silent the idle timeout: the maximum time without log output
/// @param total the maximum overall run time
public record ActionTimeout(Duration silent, Duration total) {
  /// The total is generous because a large build takes hours on a small machine. Such a build keeps
  /// printing, so the idle timeout can be shorter.
  public static final ActionTimeout DEFAULT =
      new ActionTimeout(Duration.ofHours(1), Duration.ofHours(12));

  public static ActionTimeout of(Duration total) {
    return new ActionTimeout(total, total);
  }
}
