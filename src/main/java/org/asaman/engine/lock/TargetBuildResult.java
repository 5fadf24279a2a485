package org.asaman.engine.lock;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.formats.problem.AsamanException;

/// The pins and the wheels of one Python on one platform.
///
/// @param lock the new pins; empty if none were asked for, or if a package could not be pinned
/// @param outcomes each wheel, and each failure
public record TargetBuildResult(Optional<BuildLock> lock, List<PackageOutcome> outcomes) {
  /// Returns the new pins, or throws with the problems of all packages.
  public BuildLock lockOrThrow() {
    AsamanException.throwIfAny(
        PackageOutcome.failures(outcomes).stream().map(PackageOutcome.Failed::problem).toList());
    return lock.orElseThrow();
  }
}
