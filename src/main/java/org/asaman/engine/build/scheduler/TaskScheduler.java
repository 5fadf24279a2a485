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

/// Tasks of which some must run after others: as many at once as may, and of those that can start
/// the one at the head of the longest chain.
///
/// Tasks are numbers from 0 on. A task keeps its own failure for itself; it runs also when one
/// before it failed.
final class TaskScheduler {
  private final List<Set<Integer>> before;
  private final int[] lengths;

  /// The effort of each task that is ready, and has not started.
  private final SortedMap<Integer, Long> ready = new TreeMap<>();

  private final Set<Integer> done = new HashSet<>();
  private final Set<Integer> wide = new HashSet<>();
  private final int mostWide;
  private int wideRunning;
  private int left;

  /// @param before for each task those that must have run; free of cycles
  /// @param mostWide how many tasks may run at once that each use all processors
  TaskScheduler(List<Set<Integer>> before, int mostWide) {
    this.mostWide = mostWide;
    this.before = before;
    this.lengths = chains(before);
    this.left = before.size();
  }

  /// How many tasks the longest chain has that starts with each.
  private static int[] chains(List<Set<Integer>> before) {
    int[] lengths = new int[before.size()];
    boolean changed = true;
    while (changed) {
      changed = false;
      for (int task = 0; task < lengths.length; task++) {
        for (int earlier : before.get(task)) {
          changed |= lengths[earlier] <= lengths[task];
          lengths[earlier] = Math.max(lengths[earlier], lengths[task] + 1);
        }
      }
    }
    return lengths;
  }

  /// Lets a task start. Each task needs this or [#skip].
  ///
  /// @param effort of tasks with chains of one length, the greatest starts first
  /// @param isWide whether it uses all processors
  synchronized void release(int task, long effort, boolean isWide) {
    if (isWide) {
      wide.add(task);
    }
    ready.put(task, effort);
    notifyAll();
  }

  synchronized void skip(int task) {
    left--;
    finish(task);
  }

  /// One task's work.
  interface Work {
    void run(int task) throws InterruptedException;
  }

  /// Runs all tasks on so many threads.
  void run(int jobs, Work work) throws InterruptedException {
    int workers = Math.clamp(before.size(), 1, jobs);
    List<Boolean> _ = ParallelTasks.map(workers, Collections.nCopies(workers, work), this::work);
  }

  private boolean work(Work work) throws InterruptedException {
    try {
      for (int task = take(); task >= 0; task = take()) {
        work.run(task);
        finish(task);
      }
      return true;
    } catch (InterruptedException | RuntimeException | Error e) {
      giveUp();
      throw e;
    }
  }

  /// The next task that can start, waited for; -1 when there is none to come.
  private synchronized int take() throws InterruptedException {
    while (left > 0) {
      Optional<Integer> next =
          ready.keySet().stream()
              .filter(task -> done.containsAll(before.get(task)))
              .filter(task -> !wide.contains(task) || wideRunning < mostWide)
              .max(
                  Comparator.<Integer>comparingInt(task -> lengths[task])
                      .thenComparingLong(task -> ready.getOrDefault(task, 0L)));
      if (next.isPresent()) {
        ready.remove(next.get());
        wideRunning += wide.contains(next.get()) ? 1 : 0;
        left--;
        return next.get();
      }
      wait();
    }
    return -1;
  }

  private synchronized void finish(int task) {
    done.add(task);
    wideRunning -= wide.contains(task) ? 1 : 0;
    notifyAll();
  }

  /// No further task starts.
  synchronized void giveUp() {
    left = 0;
    notifyAll();
  }
}
