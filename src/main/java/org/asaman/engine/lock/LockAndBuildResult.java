package org.asaman.engine.lock;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.formats.problem.AsamanException;

/// The result of locking and building for one Python version on one platform.
///
/// @param lock the new build lock; empty if no lock was requested, or if locking a package failed
/// @param outcomes each package's wheel or error
public record LockAndBuildResult(Optional<BuildLock> lock, List<PackageBuildOutcome> outcomes) {
  /// Returns the new build lock. If any package failed, throws with all of the failures.
  public BuildLock lockOrThrow() {
    AsamanException.throwIfAny(
        PackageBuildOutcome.failures(outcomes).stream()
            .map(PackageBuildOutcome.Failed::problem)
            .toList());
    return lock.orElseThrow();
  }
}
