package org.asaman.build.pinning;

import java.util.List;
import java.util.Optional;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;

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
