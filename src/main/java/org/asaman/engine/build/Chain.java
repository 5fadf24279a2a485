package org.asaman.engine.build;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.lockfile.LockGraph;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.formats.requirements.Release;

/// The jobs of a run with all that has to be built before them.
///
/// @param jobs what was asked for, then the build requirements that are built from source
/// @param before for each job those that must be built first
/// @param tasks the number of the job that builds each
record Chain(
    List<Job> jobs,
    int asked,
    List<Set<Integer>> before,
    Map<Node, Integer> tasks,
    Map<Path, LockGraph> graphs) {
  private record Node(Path lock, Release release) {}

  /// Jobs that do not wait for each other.
  static Chain without(List<Job> jobs) {
    return new Chain(
        jobs, jobs.size(), Collections.nCopies(jobs.size(), Set.of()), Map.of(), Map.of());
  }

  /// Jobs of locks that hold the whole chain.
  static Chain of(List<Job> asked) {
    List<Job> jobs = new ArrayList<>(asked);
    List<Set<Integer>> before = new ArrayList<>();
    Map<Node, Integer> tasks = new HashMap<>();
    Map<Path, LockGraph> graphs = new HashMap<>();
    for (int task = 0; task < asked.size(); task++) {
      Job.Locked locked = asked.get(task).locked().orElseThrow();
      Integer _ = tasks.putIfAbsent(new Node(locked.file(), locked.entry().release()), task);
    }
    for (int task = 0; task < jobs.size(); task++) { // each may add some
      Job.Locked user = jobs.get(task).locked().orElseThrow();
      LockGraph graph = graphs.computeIfAbsent(user.file(), _ -> new LockGraph(user.lock()));
      Set<Integer> earlier = new TreeSet<>();
      for (Release release : graph.builtBefore(user.entry().release())) {
        Integer known = tasks.putIfAbsent(new Node(user.file(), release), jobs.size());
        earlier.add(known == null ? jobs.size() : known);
        if (known == null) {
          jobs.add(forBuild(jobs.get(task), release));
        }
      }
      before.add(earlier);
    }
    return new Chain(jobs, asked.size(), before, tasks, graphs);
  }

  /// Builds a build requirement of another job.
  static Job forBuild(Job job, Release release) {
    Job.Locked user = job.locked().orElseThrow();
    LockedPackage entry = Optional.ofNullable(user.lock().packages().get(release)).orElseThrow();
    return new Job(
        new SdistRequest.ForBuild(release, List.of(), user.config(), Optional.of(entry.sdist())),
        Optional.of(new Job.Locked(user.pinFile(), user.lock(), entry, user.config())),
        job.installer());
  }

  /// Whether nobody asked for it.
  boolean isForBuild(int task) {
    return task >= asked;
  }

  /// Whether another job needs the wheel of this one.
  boolean isNeeded(int task) {
    return before.stream().anyMatch(earlier -> earlier.contains(task));
  }

  /// The graph that a job is built by; none where build requirements are wheels of an index.
  Optional<LockGraph> graph(Job job) {
    return job.locked().flatMap(locked -> Optional.ofNullable(graphs.get(locked.file())));
  }

  /// The job that builds a release for another job.
  int task(Job user, Release release) {
    return user.locked().map(locked -> tasks.get(new Node(locked.file(), release))).orElseThrow();
  }
}
