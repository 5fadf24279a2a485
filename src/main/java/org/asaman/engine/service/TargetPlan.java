package org.asaman.engine.service;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.asaman.engine.build.output.ReusableWheels;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.build.project.ProjectSdist;
import org.asaman.engine.build.rebuild.VariantRebuilder;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.engine.build.scheduler.WheelHandler;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// All that the engine does for one Python on one platform.
///
/// @param wheels the packages to build, and the published wheels to download
/// @param lock present if the target needs new pins. One start of a backend then gives a package's
///   pins and its wheel
public record TargetPlan(BuildPlan wheels, Optional<LockPlan> lock, Destination destination) {
  /// What happens to the wheels.
  public sealed interface Destination {}

  /// The wheels are load-tested, and written to the request's output folder.
  ///
  /// @param projects the sdists of the plan's project folders
  record ToOutput(List<ProjectSdist> projects, ReusableWheels earlier) implements Destination {}

  /// The wheels are load-tested, and stay in the cache.
  ///
  /// @param existing the target's other wheels, which the load tests may import
  public record ToCache(Map<Release, Path> existing) implements Destination {}

  /// Nothing is built. The `shared` wheels, which another Python built, get the load test.
  public record ToLoadTest(Map<Release, Path> existing, List<Path> shared) implements Destination {}

  /// A verification takes the wheels, and may build them again. No build server is used.
  public record ToVerifier(Function<VariantRebuilder, WheelHandler<PackageOutcome>> handler)
      implements Destination {}

  /// Pins the packages of a lock, and builds only those of the `wanted` lines.
  public static TargetPlan toLock(
      LockPlan lock, Predicate<RequirementLine> wanted, Map<Release, Path> existing) {
    return new TargetPlan(lock.wheels(wanted), Optional.of(lock), new ToCache(existing));
  }
}
