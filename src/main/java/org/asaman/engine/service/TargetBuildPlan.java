package org.asaman.engine.service;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.asaman.engine.build.output.CrossPythonWheelReuse;
import org.asaman.engine.build.project.ProjectSdist;
import org.asaman.engine.build.rebuild.ReproducibilityTestRebuilder;
import org.asaman.engine.build.scheduler.BuildResultHandler;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.LockUpdatePlan;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// Describes what to build for one target (a Python version on a platform), and where the wheels
/// go.
///
/// @param buildPlan the packages to build and the published wheels to download
/// @param lock present if the build lock must be updated too. Each package is then locked and built
///   in a single run of its build backend
public record TargetBuildPlan(
    BuildPlan buildPlan, Optional<LockUpdatePlan> lock, Destination destination) {
  /// Determines where the target's wheels go once they are built.
  public sealed interface Destination {}

  /// Sends the built wheels to the output folder, and tests that they can be imported.
  ///
  /// @param projects the sdists already built from local project folders
  record ToOutput(List<ProjectSdist> projects, CrossPythonWheelReuse reusableWheels)
      implements Destination {}

  /// Leaves the built wheels in the cache, and tests that they can be imported.
  ///
  /// @param existingWheels previously built wheels, available as dependencies during the import
  ///   test
  public record ToCache(Map<Release, Path> existingWheels) implements Destination {}

  /// Runs only the import test, without building. `sharedWheels` were built with another Python
  /// version, and must also work with this one.
  public record ToLoadTest(Map<Release, Path> existingWheels, List<Path> sharedWheels)
      implements Destination {}

  /// Passes the wheels to a verifier, which may rebuild them. All builds run locally.
  public record ToVerifier(
      Function<ReproducibilityTestRebuilder, BuildResultHandler<PackageBuildOutcome>> handlerFactory)
      implements Destination {}

  /// Returns a plan that locks the build tools of every package. Wheels are built only for the
  /// requirements that match `shouldBuild`.
  public static TargetBuildPlan forLock(
      LockUpdatePlan lock,
      Predicate<RequirementLine> shouldBuild,
      Map<Release, Path> existingWheels) {
    return new TargetBuildPlan(
        lock.planEarlyBuilds(shouldBuild), Optional.of(lock), new ToCache(existingWheels));
  }
}
