package org.asaman.engine.lock;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.build.scheduler.Outcome;
import org.asaman.formats.problem.AsamanException;

/// The pins and the wheels of one Python on one platform.
///
/// @param lock the new pins; empty if none were asked for, or if a package could not be pinned
/// @param outcomes each wheel, and each failure
public record TargetResult(Optional<BuildLock> lock, List<Outcome> outcomes) {
  /// Returns the new pins, or throws with the problems of all packages.
  public BuildLock lockOrThrow() {
    AsamanException.throwIfAny(
        Outcome.failures(outcomes).stream().map(Outcome.Failed::problem).toList());
    return lock.orElseThrow();
  }
}
