package org.asaman.build.service;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.LockfileUpdatePlan;
import org.asaman.build.steps.output.CrossPythonWheelCache;
import org.asaman.build.steps.project.LocalProjectSdist;
import org.asaman.build.steps.rebuild.VariedConditionsWheelRebuilder;
import org.asaman.build.steps.scheduler.BuildCompletionCallback;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// Describes what to build for one Python version on one platform, and where the wheels go.
///
/// @param buildPlan the packages to build and the published wheels to download
/// @param lock the plan for updating the build lock file, if needed. The update is part of the
///   build, so that one run of the build backend can both list the build requirements and build the
///   wheel
public record SingleTargetBuildPlan(
    BuildPlan buildPlan, Optional<LockfileUpdatePlan> lock, Destination destination) {
  /// Says what to do with the built wheels, such as writing them to the output folder or leaving
  /// them in the cache.
  public sealed interface Destination {}

  /// A destination that copies the built wheels to the output folder, and tests that they can be
  /// imported.
  ///
  /// @param projectSdists the sdists already built from local project folders
  record ToOutput(List<LocalProjectSdist> projectSdists, CrossPythonWheelCache reusableWheels)
      implements Destination {}

  /// Leaves the built wheels in the cache, and tests that they can be imported.
  ///
  /// @param existingWheels previously built wheels, available as dependencies during the import
  ///   test
  public record ToCache(Map<Release, Path> existingWheels) implements Destination {}

  /// Hands each wheel to `task`, which rebuilds it from changed source and compares the two. The
  /// original wheels usually come from the cache.
  public record ToComparison(ComparisonTask<?> task) implements Destination {}

  /// A check of a built wheel that may run further builds. It must not keep `builder` after it
  /// returns.
  public interface ComparisonTask<T> {
    T run(WheelBuilder builder, BuiltWheel wheel) throws InterruptedException;
  }

  /// Passes each built wheel to a callback that verifies it, for example by rebuilding it. No
  /// remote build server is used.
  public record ToVerifier(
      Function<VariedConditionsWheelRebuilder, BuildCompletionCallback<PackageBuildOutcome>>
          callbackFactory)
      implements Destination {}

  /// Returns a copy for a part of the packages. Only the part with the local projects gets their
  /// sdists.
  SingleTargetBuildPlan withPlan(BuildPlan part) {
    return new SingleTargetBuildPlan(
        part,
        lock,
        destination instanceof ToOutput output && part.projects().isEmpty()
            ? new ToOutput(List.of(), output.reusableWheels())
            : destination);
  }

  /// Returns a plan that updates the build lock for all packages, and also builds wheels for the
  /// packages that match `shouldBuild`.
  public static SingleTargetBuildPlan forLock(
      LockfileUpdatePlan lock,
      Predicate<RequirementLine> shouldBuild,
      Map<Release, Path> existingWheels) {
    return new SingleTargetBuildPlan(
        lock.planEarlyBuilds(shouldBuild), Optional.of(lock), new ToCache(existingWheels));
  }
}
