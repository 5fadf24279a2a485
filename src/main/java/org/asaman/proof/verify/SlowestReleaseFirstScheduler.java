package org.asaman.proof.verify;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.input.WheelToVerify;

/// Starts the releases that take longest first, so that none of them runs alone at the end.
final class SlowestReleaseFirstScheduler {
  private SlowestReleaseFirstScheduler() {}

  private record Job(int planIndex, boolean needsCompilation, long sdistBytes) {}

  /// Returns the results in the order of the plans.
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

  /// Sizes come from the files that were already downloaded, so this asks no index.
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
