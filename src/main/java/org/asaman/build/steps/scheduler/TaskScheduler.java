package org.asaman.build.steps.scheduler;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.host.concurrent.ParallelTasks;

/// Runs tasks concurrently in dependency order. Among the runnable tasks, the one with the longest
/// chain of dependents starts first, and then the slowest. Tasks are numbered from 0.
///
/// One worker is reserved for the slowest build, which often becomes ready last because it has the
/// most tools to download. A shorter compilation may not take that worker. A build that compiles
/// nothing may, because it finishes quickly.
///
/// If a task throws, the whole run is aborted. If a task catches its own error, its dependents
/// still run.
final class TaskScheduler {
  private final List<Set<Integer>> prerequisites;
  private final int[] chainLengths;

  private final Map<Integer, TaskEstimate> estimates = new HashMap<>();

  /// The tasks whose source or tools have not arrived yet.
  private final Set<Integer> unreadyTasks;

  private final SortedSet<Integer> readyTasks = new TreeSet<>();
  private final Set<Integer> runningTasks = new HashSet<>();
  private final Set<Integer> finishedTasks = new HashSet<>();
  private final int maxMultiCoreTasks;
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
    this.unreadyTasks =
        IntStream.range(0, prerequisites.size())
            .boxed()
            .collect(Collectors.toCollection(HashSet::new));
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

  /// Sets a task's cost. Until this is called, the task is assumed to be the slowest of all.
  synchronized void setEstimate(int task, TaskEstimate estimate) {
    estimates.put(task, estimate);
    notifyAll();
  }

  /// Queues a task, which starts after its prerequisites have finished. Call either this method or
  /// [#skip] for every task.
  synchronized void markReady(int task, TaskEstimate estimate) {
    unreadyTasks.remove(task);
    readyTasks.add(task);
    setEstimate(task, estimate);
  }

  synchronized void skip(int task) {
    unreadyTasks.remove(task);
    unstartedCount--;
    finish(task);
  }

  interface TaskBody {
    void run(int task) throws InterruptedException;
  }

  /// Runs all tasks on at most `jobs` threads.
  void run(int jobs, TaskBody body) throws InterruptedException {
    int workers = Math.clamp(prerequisites.size(), 1, jobs);
    ParallelTasks.InterruptibleRunnable worker = () -> runWorker(body, workers);
    ParallelTasks.runAll(
        Collections.nCopies(workers, worker).toArray(ParallelTasks.InterruptibleRunnable[]::new));
  }

  private void runWorker(TaskBody body, int jobs) throws InterruptedException {
    try {
      for (int task = takeNext(jobs); task >= 0; task = takeNext(jobs)) {
        body.run(task);
        finish(task);
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      cancelPending();
      throw e;
    }
  }

  /// Blocks until a task can start, and returns that task's index. Returns -1 if no tasks remain.
  private synchronized int takeNext(int jobs) throws InterruptedException {
    while (unstartedCount > 0) {
      Optional<Integer> nextTask = chooseNext(jobs);
      if (nextTask.isPresent()) {
        readyTasks.remove(nextTask.get());
        runningTasks.add(nextTask.get());
        unstartedCount--;
        return nextTask.get();
      }
      wait();
    }
    return -1;
  }

  private Optional<Integer> chooseNext(int jobs) {
    List<TaskEstimate> running = runningTasks.stream().map(this::estimateOf).toList();
    boolean allowsMultiCore =
        running.stream().filter(TaskEstimate::isMultiCore).count() < maxMultiCoreTasks;
    // With a single worker, reserve nothing: the order cannot shorten the run, and idling would
    // lengthen it.
    boolean isLastOfSeveral = jobs > 1 && running.size() + 1 >= jobs;
    Duration minCompileTime = isLastOfSeveral ? reservedTime(running) : Duration.ZERO;
    return readyTasks.stream()
        .filter(task -> finishedTasks.containsAll(prerequisites.get(task)))
        .filter(task -> allowsMultiCore || !estimateOf(task).isMultiCore())
        .filter(task ->
            !estimateOf(task).compiles()
                || estimateOf(task).compileTime().compareTo(minCompileTime) >= 0)
        .max(
            Comparator.<Integer>comparingInt(task -> chainLengths[task])
                .thenComparing(this::estimateOf, TaskEstimate.BY_COST));
  }

  /// Returns the compile time that a task must reach to take the last idle worker. This is the time
  /// of the slowest task that is not ready yet. Returns zero if a running task is at least that
  /// slow, because a reservation could then not shorten the run.
  private Duration reservedTime(List<TaskEstimate> running) {
    return unreadyTasks.stream()
        .map(task ->
            estimates.containsKey(task)
                ? estimateOf(task).compileTime()
                : ChronoUnit.FOREVER.getDuration())
        .max(Comparator.naturalOrder())
        .filter(time -> running.stream().allMatch(task -> task.compileTime().compareTo(time) < 0))
        .orElse(Duration.ZERO);
  }

  private TaskEstimate estimateOf(int task) {
    return Objects.requireNonNull(estimates.get(task));
  }

  private synchronized void finish(int task) {
    runningTasks.remove(task);
    finishedTasks.add(task);
    notifyAll();
  }

  /// Prevents further tasks from starting. Running tasks are not interrupted.
  synchronized void cancelPending() {
    unstartedCount = 0;
    notifyAll();
  }
}
