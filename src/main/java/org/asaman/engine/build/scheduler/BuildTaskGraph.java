package org.asaman.engine.build.scheduler;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.engine.lock.file.BuildDependencyGraph;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.formats.requirements.Release;

/// The packages that a run builds, and the dependencies between those builds. A task is an index
/// into `plans`.
///
/// @param plans the requested packages, followed by the build requirements that are built from
///   source
/// @param prerequisites for each task, the tasks that must be built first
/// @param taskIndexes the task that builds each release of each build lock
record BuildTaskGraph(
    List<PackagePlan> plans,
    int requestedCount,
    List<Set<Integer>> prerequisites,
    Map<TaskKey, Integer> taskIndexes,
    Map<Path, BuildDependencyGraph> graphsByLock) {
  private record TaskKey(Path lock, Release release) {}

  /// Creates a graph in which no build waits for another.
  static BuildTaskGraph independent(List<PackagePlan> plans) {
    return new BuildTaskGraph(
        plans, plans.size(), Collections.nCopies(plans.size(), Set.of()), Map.of(), Map.of());
  }

  /// Creates a graph that also builds the transitive build requirements from source. Each plan must
  /// have a build lock that lists them all.
  static BuildTaskGraph withBuildRequirements(List<PackagePlan> requestedPlans) {
    List<PackagePlan> plans = new ArrayList<>(requestedPlans);
    List<Set<Integer>> prerequisites = new ArrayList<>();
    Map<TaskKey, Integer> taskIndexes = new HashMap<>();
    Map<Path, BuildDependencyGraph> graphsByLock = new HashMap<>();
    for (int task = 0; task < requestedPlans.size(); task++) {
      PinSource.Locked pins = requestedPlans.get(task).lockedPins().orElseThrow();
      Integer _ = taskIndexes.putIfAbsent(new TaskKey(pins.file(), pins.entry().release()), task);
    }
    for (int task = 0; task < plans.size(); task++) { // The loop appends to `plans`.
      PinSource.Locked pins = plans.get(task).lockedPins().orElseThrow();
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

  /// Returns true if the task was not requested, and only provides a build tool for other tasks.
  boolean isBuildToolOnly(int task) {
    return task >= requestedCount;
  }

  /// Returns true if another task needs this task's wheel.
  boolean hasDependents(int task) {
    return prerequisites.stream().anyMatch(taskPrerequisites -> taskPrerequisites.contains(task));
  }

  /// Returns the dependency graph of the plan's build lock, or empty if build requirements are
  /// downloaded as wheels.
  Optional<BuildDependencyGraph> dependencyGraph(PackagePlan plan) {
    return plan.lockedPins().flatMap(pins -> Optional.ofNullable(graphsByLock.get(pins.file())));
  }

  /// Returns the task that builds `release` as a build requirement of `dependent`.
  int findTask(PackagePlan dependent, Release release) {
    return dependent
        .lockedPins()
        .map(pins -> taskIndexes.get(new TaskKey(pins.file(), release)))
        .orElseThrow();
  }
}
