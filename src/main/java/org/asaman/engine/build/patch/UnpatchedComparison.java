package org.asaman.engine.build.patch;

import java.util.Set;
import org.asaman.engine.build.comparison.ComparisonBuild;
import org.asaman.engine.source.fetch.PatchedSource;

/// Finds out whether a build used a patch's change, by building the package without that change.
public record UnpatchedComparison(ComparisonBuild build) {
  /// What reverting some files does to the wheel.
  enum Effect {
    NONE,
    OTHER_FILES,
    MACHINE_CODE,
    /// The patched wheel lacks a binary that the unpatched wheel has. All other binaries are equal.
    LOST_MACHINE_CODE,
    BUILD_FAILS
  }

  /// Whether it is safe to build without the change to `path`. A patch may remove harmful code from
  /// a build script, so scripts are reverted only in a sandbox without a network.
  boolean mayRevert(String path) {
    return build.isConfined()
        || !(path.endsWith(".py") || path.endsWith("build.rs") || path.endsWith(".sh"));
  }

  /// Builds the package with `paths` as they were before the patch `step`, and compares the wheels.
  /// Ignores the wheel's verbatim copies of those files, which always differ.
  Effect revert(PatchedSource source, PatchedSource.Step step, Set<String> paths)
      throws InterruptedException {
    if (!(build.compare(source.tree().revert(paths, step.before()))
        instanceof ComparisonBuild.Built result)) {
      return Effect.BUILD_FAILS;
    }
    if (result.outputs().stream().anyMatch(build.wheel().machineCode()::containsKey)) {
      return Effect.MACHINE_CODE;
    }
    if (result.outputs().stream().anyMatch(result.wheel().machineCode()::containsKey)) {
      return Effect.LOST_MACHINE_CODE;
    }
    return result.outputs().isEmpty() ? Effect.NONE : Effect.OTHER_FILES;
  }
}
