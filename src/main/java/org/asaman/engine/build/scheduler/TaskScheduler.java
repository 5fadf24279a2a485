package org.asaman.engine.build.scheduler;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.host.concurrent.ParallelTasks;

/// Runs tasks concurrently in dependency order. Among the runnable tasks, the one with the longest
/// chain of dependents starts first. Tasks are numbered from 0.
///
/// If a task throws, the whole run is aborted. If a task catches its own error, its dependents
/// still run.
final class TaskScheduler {
  private final List<Set<Integer>> prerequisites;
  private final int[] chainLengths;

  /// The estimated cost of each task that is ready but has not started.
  private final SortedMap<Integer, Long> readyTaskCosts = new TreeMap<>();

  private final Set<Integer> finishedTasks = new HashSet<>();
  private final Set<Integer> multiCoreTasks = new HashSet<>();
  private final int maxMultiCoreTasks;
  private int runningMultiCoreCount;
  private int unstartedCount;

  /// Creates a scheduler in which no task is ready yet.
  ///
  /// @param prerequisites for each task, the tasks that must finish first; must have no cycles
  /// @param maxMultiCoreTasks the limit on concurrent tasks that each use all cores
  TaskScheduler(List<Set<Integer>> prerequisites, int maxMultiCoreTasks) {
    this.maxMultiCoreTasks = maxMultiCoreTasks;
    this.prerequisites = prerequisites;
    this.chainLengths = computeChainLengths(prerequisites);
    this.unstartedCount = prerequisites.size();
  }

  /// Returns, for each task, the length of its longest chain of dependents.
  private static int[] computeChainLengths(List<Set<Integer>> prerequisites) {
    int[] chainLengths = new int[prerequisites.size()];
    boolean changed = true;
    while (changed) {
      changed = false;
      for (int task = 0; task < chainLengths.length; task++) {
        for (int prerequisite : prerequisites.get(task)) {
          changed |= chainLengths[prerequisite] <= chainLengths[task];
          chainLengths[prerequisite] = Math.max(chainLengths[prerequisite], chainLengths[task] + 1);
        }
      }
    }
    return chainLengths;
  }

  /// Queues a task, which starts after its prerequisites have finished. Call either this method or
  /// [#skip] for every task.
  ///
  /// @param estimatedCost breaks ties when choosing the next task: the costliest one starts first
  /// @param isMultiCore true if the task uses all CPU cores
  synchronized void markReady(int task, long estimatedCost, boolean isMultiCore) {
    if (isMultiCore) {
      multiCoreTasks.add(task);
    }
    readyTaskCosts.put(task, estimatedCost);
    notifyAll();
  }

  synchronized void skip(int task) {
    unstartedCount--;
    finish(task);
  }

  interface TaskBody {
    void run(int task) throws InterruptedException;
  }

  /// Runs all tasks on at most `jobs` threads.
  void run(int jobs, TaskBody body) throws InterruptedException {
    int workers = Math.clamp(prerequisites.size(), 1, jobs);
    List<Boolean> _ =
        ParallelTasks.map(workers, Collections.nCopies(workers, body), this::runWorker);
  }

  private boolean runWorker(TaskBody body) throws InterruptedException {
    try {
      for (int task = takeNext(); task >= 0; task = takeNext()) {
        body.run(task);
        finish(task);
      }
      return true;
    } catch (InterruptedException | RuntimeException | Error e) {
      cancelPending();
      throw e;
    }
  }

  /// Blocks until a task can start, and returns that task's index. Returns -1 if no tasks remain.
  private synchronized int takeNext() throws InterruptedException {
    while (unstartedCount > 0) {
      Optional<Integer> nextTask =
          readyTaskCosts.keySet().stream()
              .filter(task -> finishedTasks.containsAll(prerequisites.get(task)))
              .filter(task ->
                  !multiCoreTasks.contains(task) || runningMultiCoreCount < maxMultiCoreTasks)
              .max(
                  Comparator.<Integer>comparingInt(task -> chainLengths[task])
                      .thenComparingLong(task -> readyTaskCosts.getOrDefault(task, 0L)));
      if (nextTask.isPresent()) {
        readyTaskCosts.remove(nextTask.get());
        runningMultiCoreCount += multiCoreTasks.contains(nextTask.get()) ? 1 : 0;
        unstartedCount--;
        return nextTask.get();
      }
      wait();
    }
    return -1;
  }

  private synchronized void finish(int task) {
    finishedTasks.add(task);
    runningMultiCoreCount -= multiCoreTasks.contains(task) ? 1 : 0;
    notifyAll();
  }

  /// Prevents further tasks from starting. Running tasks are not interrupted.
  synchronized void cancelPending() {
    unstartedCount = 0;
    notifyAll();
  }
}
