package org.asaman.engine.pinning;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.lock.file.BuildLock;

/// The result of pinning build tools and building wheels for one Python version on one platform.
///
/// @param lock the new content for the build lock file; empty if pinning was not requested, or
///   failed for a package
/// @param outcomes each package's wheel or error
public record LockAndBuildResult(Optional<BuildLock> lock, List<PackageBuildOutcome> outcomes) {
  public static LockAndBuildResult withoutLock(List<PackageBuildOutcome> outcomes) {
    return new LockAndBuildResult(Optional.empty(), outcomes);
  }
}
