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

/// The plans of a run with all that has to be built before them.
///
/// @param plans what was asked for, then the build requirements that are built from source
/// @param before for each plan those that must be built first
/// @param tasks the number of the plan that builds each
record BuildChain(
    List<PackagePlan> plans,
    int asked,
    List<Set<Integer>> before,
    Map<Node, Integer> tasks,
    Map<Path, BuildDependencyGraph> graphs) {
  private record Node(Path lock, Release release) {}

  /// Plans that do not wait for each other.
  static BuildChain without(List<PackagePlan> plans) {
    return new BuildChain(
        plans, plans.size(), Collections.nCopies(plans.size(), Set.of()), Map.of(), Map.of());
  }

  /// Plans of locks that hold the whole chain.
  static BuildChain of(List<PackagePlan> asked) {
    List<PackagePlan> plans = new ArrayList<>(asked);
    List<Set<Integer>> before = new ArrayList<>();
    Map<Node, Integer> tasks = new HashMap<>();
    Map<Path, BuildDependencyGraph> graphs = new HashMap<>();
    for (int task = 0; task < asked.size(); task++) {
      PinSource.Locked locked = asked.get(task).locked().orElseThrow();
      Integer _ = tasks.putIfAbsent(new Node(locked.file(), locked.entry().release()), task);
    }
    for (int task = 0; task < plans.size(); task++) { // each may add some
      PinSource.Locked user = plans.get(task).locked().orElseThrow();
      BuildDependencyGraph graph = graphs.computeIfAbsent(user.file(), _ -> new BuildDependencyGraph(user.lock()));
      Set<Integer> earlier = new TreeSet<>();
      for (Release release : graph.sourceDependencies(user.entry().release())) {
        Integer known = tasks.putIfAbsent(new Node(user.file(), release), plans.size());
        earlier.add(known == null ? plans.size() : known);
        if (known == null) {
          plans.add(plans.get(task).ofTool(release));
        }
      }
      before.add(earlier);
    }
    return new BuildChain(plans, asked.size(), before, tasks, graphs);
  }

  /// Whether nobody asked for it.
  boolean isForBuild(int task) {
    return task >= asked;
  }

  /// Whether another plan needs the wheel of this one.
  boolean isNeeded(int task) {
    return before.stream().anyMatch(earlier -> earlier.contains(task));
  }

  /// The graph that a plan is built by; none where build requirements are wheels of an index.
  Optional<BuildDependencyGraph> graph(PackagePlan plan) {
    return plan.locked().flatMap(locked -> Optional.ofNullable(graphs.get(locked.file())));
  }

  /// The plan that builds a release for another plan.
  int task(PackagePlan user, Release release) {
    return user.locked().map(locked -> tasks.get(new Node(locked.file(), release))).orElseThrow();
  }
}
