package org.asaman.engine.run;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.asaman.engine.process.Parallel;

/// Tasks of which some must run after others: as many at once as may, and of those that can start
/// the one at the head of the longest chain.
///
/// Tasks are numbers from 0 on. A task keeps its own failure for itself; it runs also when one
/// before it failed.
final class Schedule {
  private final List<Set<Integer>> before;
  private final Set<Integer> left = new LinkedHashSet<>();
  private final Set<Integer> done = new HashSet<>();

  /// @param before for each task those that must have run; free of cycles
  /// @param effort of tasks with chains of one length, the greatest starts first
  Schedule(List<Set<Integer>> before, ToLongFunction<Integer> effort) {
    this.before = before;
    int[] lengths = chains(before);
    IntStream.range(0, before.size())
        .boxed()
        .sorted(
            Comparator.<Integer>comparingInt(task -> lengths[task])
                .thenComparingLong(effort)
                .reversed())
        .forEach(left::add);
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

  /// One task's work.
  interface Work {
    void run(int task) throws InterruptedException;
  }

  /// Runs all tasks on so many threads.
  void run(int jobs, Work work) throws InterruptedException {
    int workers = Math.clamp(before.size(), 1, jobs);
    List<Boolean> _ = Parallel.build(workers, Collections.nCopies(workers, work), this::work);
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
    while (!left.isEmpty()) {
      for (int task : left) {
        if (done.containsAll(before.get(task))) {
          left.remove(task);
          return task;
        }
      }
      wait();
    }
    return -1;
  }

  private synchronized void finish(int task) {
    done.add(task);
    notifyAll();
  }

  private synchronized void giveUp() {
    left.clear();
    notifyAll();
  }
}
