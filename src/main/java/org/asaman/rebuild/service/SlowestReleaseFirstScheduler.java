package org.asaman.rebuild.service;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.asaman.check.input.WheelToVerify;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ParallelTasks;

/// Verifies releases in parallel, starting with those expected to take longest, so that one slow
/// build does not delay the end of the run.
final class SlowestReleaseFirstScheduler {
  private SlowestReleaseFirstScheduler() {}

  private record Job(int planIndex, boolean needsCompilation, long sdistBytes) {}

  /// Runs `task` for each release in parallel, starting with those expected to take longest.
  /// Returns the results in the order of `plans`.
  static <R> List<R> run(
      int maxConcurrentJobs,
      List<ReleaseVerificationPlan> plans,
      DiskCacheStore store,
      ParallelTasks.InterruptibleFunction<ReleaseVerificationPlan, R> task)
      throws InterruptedException {
    List<Job> queue =
        IntStream.range(0, plans.size())
            .mapToObj(planIndex -> estimateJob(planIndex, plans.get(planIndex), store))
            .sorted(
                Comparator.comparing(Job::needsCompilation)
                    .thenComparingLong(Job::sdistBytes)
                    .reversed())
            .toList();
    return ParallelTasks.map(
            maxConcurrentJobs,
            queue,
            job -> Map.entry(job.planIndex(), task.apply(plans.get(job.planIndex()))))
        .stream()
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /// Estimates the cost of rebuilding a release from its sdist size and whether it needs compiling.
  /// Makes no network requests.
  private static Job estimateJob(
      int planIndex, ReleaseVerificationPlan plan, DiskCacheStore store) {
    boolean needsCompilation = false;
    long sdistBytes = 0;
    for (WheelToVerify candidate : plan.wheels()) {
      if (candidate instanceof WheelToVerify.Published wheel) {
        needsCompilation |= !wheel.name().isForAnyPlatform();
        sdistBytes += wheel.source().flatMap(store::findBySha256).map(Digest::size).orElse(0L);
      }
    }
    return new Job(planIndex, needsCompilation, sdistBytes);
  }
}
