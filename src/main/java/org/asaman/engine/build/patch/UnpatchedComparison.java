package org.asaman.engine.build.patch;

import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.source.fetch.PatchedSource;
import org.asaman.engine.source.sdist.SourceTree;

/// Finds out whether a build used a patch's change, by building the package without that change.
///
/// @param patchedWheel the wheel with all changes, before any library was bundled
/// @param isConfined whether the builds run in a sandbox without a network
public record UnpatchedComparison(
    Builder builder, Supplier<WheelFiles> patchedWheel, boolean isConfined) {
  /// Builds the package with the tools of the patched build.
  public interface Builder {
    /// Builds `tree`. Returns empty if it gives no valid wheel, or needs different build tools.
    Optional<WheelFiles> build(PatchedSource source, SourceTree tree) throws InterruptedException;

    /// Builds the patched source a second time.
    Optional<WheelFiles> repeat() throws InterruptedException;
  }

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
    return isConfined
        || !(path.endsWith(".py") || path.endsWith("build.rs") || path.endsWith(".sh"));
  }

  /// Builds the package with `paths` as they were before the patch `step`, and compares the wheels.
  /// Ignores the wheel's verbatim copies of those files, which always differ.
  Effect revert(PatchedSource source, PatchedSource.Step step, Set<String> paths)
      throws InterruptedException {
    Optional<WheelFiles> result = builder.build(source, source.tree().revert(paths, step.before()));
    if (result.isEmpty()) {
      return Effect.BUILD_FAILS;
    }
    WheelFiles patched = patchedWheel.get();
    WheelFiles unpatched = result.get();
    Set<String> changes = patched.changesFrom(unpatched);
    paths.forEach(path -> patched.findCopy(path, source.tree()).ifPresent(changes::remove));
    if (changes.stream().anyMatch(path -> patched.machineCode().containsKey(path))) {
      return Effect.MACHINE_CODE;
    }
    if (changes.stream().anyMatch(path -> unpatched.machineCode().containsKey(path))) {
      return Effect.LOST_MACHINE_CODE;
    }
    // Ignore files that differ even between two builds of the same source, as with random numbers.
    if (!changes.isEmpty()) {
      builder.repeat().ifPresent(repeated -> changes.removeAll(patched.changesFrom(repeated)));
    }
    return changes.isEmpty() ? Effect.NONE : Effect.OTHER_FILES;
  }
}
