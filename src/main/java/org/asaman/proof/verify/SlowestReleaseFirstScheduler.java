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

  private record Job(int place, boolean compiles, long bytes) {}

  /// Returns the results in the order of the plans.
  static <R> List<R> run(
      int jobs,
      List<ReleaseVerificationPlan> plans,
      DiskCacheStore store,
      ParallelTasks.InterruptibleFunction<ReleaseVerificationPlan, R> work)
      throws InterruptedException {
    List<Job> queue =
        IntStream.range(0, plans.size())
            .mapToObj(place -> job(place, plans.get(place), store))
            .sorted(Comparator.comparing(Job::compiles).thenComparingLong(Job::bytes).reversed())
            .toList();
    return ParallelTasks.map(
            jobs, queue, job -> Map.entry(job.place(), work.apply(plans.get(job.place()))))
        .stream()
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /// Sizes come from the files that were already downloaded, so this asks no index.
  private static Job job(int place, ReleaseVerificationPlan plan, DiskCacheStore store) {
    boolean compiles = false;
    long bytes = 0;
    for (WheelToVerify original : plan.wheels()) {
      if (original instanceof WheelToVerify.Published wheel) {
        compiles |= !wheel.name().isForAnyPlatform();
        bytes += wheel.source().flatMap(store::findBySha256).map(Digest::size).orElse(0L);
      }
    }
    return new Job(place, compiles, bytes);
  }
}
