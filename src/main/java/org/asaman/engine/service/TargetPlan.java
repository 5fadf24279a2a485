package org.asaman.engine.service;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.asaman.engine.build.output.ReusableWheels;
import org.asaman.engine.build.project.ProjectSdist;
import org.asaman.engine.build.rebuild.VariantRebuilder;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.engine.build.scheduler.WheelHandler;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.LockPlan;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// The work that the engine must do for one target, which is one Python on one platform.
///
/// @param buildPlan the packages to build and the published wheels to download
/// @param lock present if the target needs new pins. A single run of the build backend then
///   produces both a package's pins and its wheel
public record TargetPlan(BuildPlan buildPlan, Optional<LockPlan> lock, Destination destination) {
  /// Determines where the target's wheels go once they are built.
  public sealed interface Destination {}

  /// Tests that the wheels can be imported, and writes them to the request's output folder.
  ///
  /// @param projects the sdists of the plan's project folders
  record ToOutput(List<ProjectSdist> projects, ReusableWheels reusableWheels)
      implements Destination {}

  /// Tests that the wheels can be imported, and leaves them in the cache.
  ///
  /// @param existingWheels the target's other wheels, which the tested wheels may import
  public record ToCache(Map<Release, Path> existingWheels) implements Destination {}

  /// Builds nothing, and only tests that `sharedWheels`, which were built with another Python, can
  /// be imported on this target.
  public record ToLoadTest(Map<Release, Path> existingWheels, List<Path> sharedWheels)
      implements Destination {}

  /// Passes the wheels to a verifier, which may rebuild them. All builds run locally.
  public record ToVerifier(Function<VariantRebuilder, WheelHandler<PackageOutcome>> handlerFactory)
      implements Destination {}

  /// Returns a plan that pins all packages of a lock, but builds only the requirements that match
  /// `shouldBuild`.
  public static TargetPlan forLock(
      LockPlan lock, Predicate<RequirementLine> shouldBuild, Map<Release, Path> existingWheels) {
    return new TargetPlan(
        lock.planEarlyBuilds(shouldBuild), Optional.of(lock), new ToCache(existingWheels));
  }
}
