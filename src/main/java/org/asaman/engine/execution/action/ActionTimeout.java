package org.asaman.engine.execution.action;

import java.time.Duration;

/// How long an action may run.
///
/// @param silent without any output
/// @param total in all
public record ActionTimeout(Duration silent, Duration total) {
  /// A large build takes hours on a small machine, but it keeps printing.
  public static final ActionTimeout DEFAULT = new ActionTimeout(Duration.ofHours(1), Duration.ofHours(12));

  public static ActionTimeout of(Duration total) {
    return new ActionTimeout(total, total);
  }
}
