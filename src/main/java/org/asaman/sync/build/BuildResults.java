package org.asaman.sync.build;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;

/// The progress of a sync's builds: the plan with the wheels built so far, and each build's result.
///
/// @param failedOn each failed package, with the target for which it first failed. It is not built
///   again for other Pythons or platforms
public record BuildResults(
    SyncPlan plan,
    List<PackageBuildOutcome> outcomes,
    Map<ProjectName, PythonBuildTarget> failedOn) {
  public static BuildResults start(SyncPlan plan) {
    return new BuildResults(plan, List.of(), Map.of());
  }

  public List<PackageBuildOutcome.Failed> failures() {
    return PackageBuildOutcome.failures(outcomes);
  }

  public boolean hasFailed(RequirementLine line) {
    return line.project().filter(failedOn::containsKey).isPresent();
  }

  /// Returns a copy that includes the finished and failed builds of one Python and platform.
  BuildResults with(
      PythonBuildTarget target, List<PackageBuildOutcome> added, DiskCacheStore store) {
    Map<ProjectName, PythonBuildTarget> failed = new HashMap<>(failedOn);
    List<WheelFile> wheels = new ArrayList<>();
    for (PackageBuildOutcome outcome : added) {
      switch (outcome) {
        case PackageBuildOutcome.Failed failure ->
            failure.project().ifPresent(name -> failed.putIfAbsent(name, target));
        case PackageBuildOutcome.Published wheel ->
            wheels.add(
                new WheelFile(
                    wheel.file(), wheel.digest(), Optional.empty(), WheelFile.Origin.DOWNLOADED));
        case PackageBuildOutcome.Wheel wheel ->
            wheels.add(
                new WheelFile(
                    wheel.file(),
                    wheel.digest(),
                    Optional.of(BuildRecord.read(store.verifiedPath(wheel.record()))),
                    wheel.cached() ? WheelFile.Origin.CACHED : WheelFile.Origin.BUILT));
      }
    }
    return new BuildResults(
        plan.withBuilt(target, wheels),
        Stream.concat(outcomes.stream(), added.stream()).toList(),
        failed);
  }
}
