package org.asaman.engine.execution.action;

import java.time.Duration;

/// How long an action may run.
///
/// @param silent without any output
/// @param total in all
public record TimeLimit(Duration silent, Duration total) {
  /// A large build takes hours on a small machine, but it keeps printing.
  public static final TimeLimit DEFAULT = new TimeLimit(Duration.ofHours(1), Duration.ofHours(12));

  public static TimeLimit of(Duration total) {
    return new TimeLimit(total, total);
  }
}
