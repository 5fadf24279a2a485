package org.asaman.proof.service;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.check.update.UpdateCheck;
import org.asaman.proof.input.IndexChange;
import org.asaman.proof.input.LockFileChangeDetector;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.ReleaseIndexFinder;
import org.asaman.proof.input.ReleaseIndexFinder.UpdateIndexes;
import org.asaman.proof.input.UpdateFileSelector;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.service.PublishedUpdateCheck.CheckedRelease;

/// Checks the updates of a lock, each against its own index, for `asaman review` and `asaman verify
/// --since --check-updates`.
///
/// @param selector asks all indexes of the project, as `updateCheck` does
record LockedUpdatesCheck(
    UpdateFileSelector selector,
    LockFileChangeDetector changes,
    UpdateCheckRunner updateCheck,
    String asamanVersion) {
  private static final int MAX_CONCURRENT_REQUESTS = 8;

  List<CheckedRelease> run(List<DependencyToVerify> dependencies) throws InterruptedException {
    ReleaseIndexFinder finder =
        new ReleaseIndexFinder(
            updateCheck.index(),
            changes.baselineIndexes(),
            updateCheck.buildService().environment());
    Map<DependencyToVerify, UpdateIndexes> indexes = new ConcurrentHashMap<>();
    List<CheckedRelease> releases = new ArrayList<>();
    ParallelTasks.map(
            MAX_CONCURRENT_REQUESTS,
            dependencies,
            dependency -> {
              try {
                Optional<DependencyToVerify> replaced = changes.findReplacedDependency(dependency);
                if (changes.loosenedSettings().hasOtherIndexes()
                    || replaced.filter(old -> finder.addsOnlyHashes(dependency, old)).isEmpty()) {
                  indexes.put(dependency, finder.find(dependency, replaced));
                }
                return Optional.<CheckedRelease>empty();
              } catch (AsamanException e) {
                return Optional.of(
                    CheckedRelease.ofFailure(
                        dependency, changes.findReplacedDependency(dependency), e.problem()));
              }
            })
        .forEach(failure -> failure.ifPresent(releases::add));
    Map<PackageIndexClient, List<DependencyToVerify>> byIndex = new LinkedHashMap<>();
    for (DependencyToVerify dependency : dependencies) {
      Optional.ofNullable(indexes.get(dependency))
          .ifPresent(found ->
              byIndex.computeIfAbsent(found.client(), _ -> new ArrayList<>()).add(dependency));
    }
    for (Map.Entry<PackageIndexClient, List<DependencyToVerify>> group : byIndex.entrySet()) {
      for (CheckedRelease release : checkAt(group.getKey(), group.getValue())) {
        releases.add(
            Objects.requireNonNull(indexes.get(release.dependency()))
                .change()
                .map(change -> addIndexChange(release, change))
                .orElse(release));
      }
    }
    return releases;
  }

  private List<CheckedRelease> checkAt(
      PackageIndexClient index, List<DependencyToVerify> dependencies) throws InterruptedException {
    return new PublishedUpdateCheck(
            new UpdateFileSelector(
                selector.finder().withIndex(index), selector.python(), selector.inputs()),
            changes,
            new WheelToSdistQuickCheck(
                new PublishedDistributionFetcher(selector.finder().store(), index), asamanVersion),
            updateCheck.withIndex(index))
        .run(dependencies);
  }

  private static CheckedRelease addIndexChange(CheckedRelease release, IndexChange change) {
    return release.mapResults(result ->
        result.withUpdate(
            UpdateCheck.addIndexChange(
                result.update().orElseThrow(), release.dependency().release(), change)));
  }
}
