package org.asaman.build.execution.action;

import java.time.Duration;

/// The time limits of a build.
///
/// @param idle the maximum time without log output
/// @param total the maximum overall run time
public record BuildTimeouts(Duration idle, Duration total) {
  /// Allows 1 hour without log output, and 12 hours in total. A large build takes hours on a small
  /// machine, but keeps printing.
  public static final BuildTimeouts DEFAULT =
      new BuildTimeouts(Duration.ofHours(1), Duration.ofHours(12));

  public static BuildTimeouts of(Duration total) {
    return new BuildTimeouts(total, total);
  }
}
