package org.asaman.build.steps.scheduler;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.build.lock.file.BuildDependencyGraph;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.formats.requirements.Release;

/// The packages to build, and which builds must wait for which. A task is an index into `plans`.
///
/// @param plans the requested packages, followed by the build tools to build from source
/// @param prerequisites for each task, the tasks that must finish first
/// @param taskIndexes looks up a task by lock file and package version
record BuildTaskGraph(
    List<PackageBuildPlan> plans,
    int requestedCount,
    List<Set<Integer>> prerequisites,
    Map<TaskKey, Integer> taskIndexes,
    Map<Path, BuildDependencyGraph> graphsByLock) {
  private record TaskKey(Path lock, Release release) {}

  /// Creates a graph in which no build waits for another.
  static BuildTaskGraph independent(List<PackageBuildPlan> plans) {
    return new BuildTaskGraph(
        plans, plans.size(), Collections.nCopies(plans.size(), Set.of()), Map.of(), Map.of());
  }

  /// Creates a graph with tasks for the requested packages and, recursively, for their build
  /// requirements.
  ///
  /// Every package must have an entry in a build lock file, which lists its build requirements.
  static BuildTaskGraph withBuildRequirements(List<PackageBuildPlan> requestedPlans) {
    List<PackageBuildPlan> plans = new ArrayList<>(requestedPlans);
    List<Set<Integer>> prerequisites = new ArrayList<>();
    Map<TaskKey, Integer> taskIndexes = new HashMap<>();
    Map<Path, BuildDependencyGraph> graphsByLock = new HashMap<>();
    for (int task = 0; task < requestedPlans.size(); task++) {
      PinnedVersionsOrigin.Locked pins = requestedPlans.get(task).lockedPins().orElseThrow();
      Integer _ = taskIndexes.putIfAbsent(new TaskKey(pins.file(), pins.entry().release()), task);
    }
    for (int task = 0; task < plans.size(); task++) { // The loop appends to `plans`.
      PinnedVersionsOrigin.Locked pins = plans.get(task).lockedPins().orElseThrow();
      BuildDependencyGraph graph =
          graphsByLock.computeIfAbsent(pins.file(), _ -> new BuildDependencyGraph(pins.lock()));
      Set<Integer> taskPrerequisites = new TreeSet<>();
      for (Release release : graph.sourceDependencies(pins.entry().release())) {
        Integer existingTask =
            taskIndexes.putIfAbsent(new TaskKey(pins.file(), release), plans.size());
        taskPrerequisites.add(existingTask == null ? plans.size() : existingTask);
        if (existingTask == null) {
          plans.add(plans.get(task).planBuildTool(release));
        }
      }
      prerequisites.add(taskPrerequisites);
    }
    return new BuildTaskGraph(
        plans, requestedPlans.size(), prerequisites, taskIndexes, graphsByLock);
  }

  /// Returns true if the task's package is built only because other builds need it as a tool, and
  /// not because the user asked for it.
  boolean isBuildToolOnly(int task) {
    return task >= requestedCount;
  }

  /// Returns true if another task needs this task's wheel.
  boolean hasDependents(int task) {
    return prerequisites.stream().anyMatch(taskPrerequisites -> taskPrerequisites.contains(task));
  }

  /// Returns the dependency graph of the build tools in this package's build lock. Returns empty
  /// unless those tools are built from source (`--build-deps=source`).
  Optional<BuildDependencyGraph> dependencyGraph(PackageBuildPlan plan) {
    return plan.lockedPins().flatMap(pins -> Optional.ofNullable(graphsByLock.get(pins.file())));
  }

  /// Returns the task that builds `release` as a build requirement of `dependent`.
  int findTask(PackageBuildPlan dependent, Release release) {
    return dependent
        .lockedPins()
        .map(pins -> taskIndexes.get(new TaskKey(pins.file(), release)))
        .orElseThrow();
  }
}
