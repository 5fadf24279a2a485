package org.asaman.proof.service;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.check.update.PackageHistory;
import org.asaman.proof.check.update.UpdateCheck;
import org.asaman.proof.input.IndexChange;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.InstallableWheelNameMatcher;
import org.asaman.proof.input.ProjectDifference;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.ReleaseIndexFinder;
import org.asaman.proof.input.ReleaseIndexFinder.UpdateIndexes;
import org.asaman.proof.input.UpdateFileSelector;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.service.PublishedUpdateCheck.CheckedRelease;

/// Checks the dependency updates in a lock file, using for each the package index that it comes
/// from. Used by `asaman review` and `asaman verify --since --check-updates`.
record LockedUpdatesCheck(
    VerifyTargets targets,
    PythonInterpreter python,
    UpdateCheckRunner updateCheck,
    boolean checksAllPlatforms) {
  private static final int MAX_CONCURRENT_REQUESTS = 8;

  /// The outcome of finding the index of one dependency. Both `indexes` and `failure` are empty if
  /// the dependency does not need to be checked.
  private record IndexLookup(
      DependencyToVerify dependency,
      Optional<UpdateIndexes> indexes,
      Optional<CheckedRelease> failure) {}

  List<CheckedRelease> run(List<DependencyToVerify> dependencies) throws InterruptedException {
    ReleaseIndexFinder finder =
        new ReleaseIndexFinder(updateCheck.index(), changes().indexes(), updateCheck.environment());
    List<IndexLookup> lookups =
        ParallelTasks.map(
            MAX_CONCURRENT_REQUESTS, dependencies, dependency -> lookUp(finder, dependency));
    List<CheckedRelease> releases = new ArrayList<>();
    Map<DependencyToVerify, UpdateIndexes> indexes = new HashMap<>();
    Map<PackageIndexClient, List<DependencyToVerify>> byIndex = new LinkedHashMap<>();
    for (IndexLookup lookup : lookups) {
      lookup.failure().ifPresent(releases::add);
      if (lookup.indexes().isPresent()) {
        UpdateIndexes found = lookup.indexes().get();
        indexes.put(lookup.dependency(), found);
        byIndex.computeIfAbsent(found.client(), _ -> new ArrayList<>()).add(lookup.dependency());
      }
    }
    for (Map.Entry<PackageIndexClient, List<DependencyToVerify>> group : byIndex.entrySet()) {
      for (CheckedRelease release : checkAt(group.getKey(), group.getValue(), finder)) {
        releases.add(
            Objects.requireNonNull(indexes.get(release.dependency()))
                .change()
                .map(change -> addIndexChange(release, change))
                .orElse(release));
      }
    }
    return releases;
  }

  private IndexLookup lookUp(ReleaseIndexFinder finder, DependencyToVerify dependency) {
    try {
      Optional<DependencyToVerify> replaced = changes().findReplacedDependency(dependency);
      boolean needsCheck =
          changes().loosenedSettings().hasOtherIndexes()
              || replaced.filter(old -> finder.addsOnlyHashes(dependency, old)).isEmpty();
      return new IndexLookup(
          dependency,
          needsCheck ? Optional.of(finder.find(dependency, replaced)) : Optional.empty(),
          Optional.empty());
    } catch (AsamanException e) {
      CheckedRelease failure =
          CheckedRelease.ofFailure(
              dependency, changes().findReplacedDependency(dependency), e.problem());
      return new IndexLookup(dependency, Optional.empty(), Optional.of(failure));
    }
  }

  /// Returns the differences from the old lock file. Both commands always compare with one.
  private ProjectDifference changes() {
    return targets.difference().orElseThrow();
  }

  private List<CheckedRelease> checkAt(
      PackageIndexClient index,
      List<DependencyToVerify> dependencies,
      ReleaseIndexFinder indexFinder)
      throws InterruptedException {
    DiskCacheStore store = updateCheck.store();
    InstallableWheelFinder finder =
        new InstallableWheelFinder(
            store,
            index,
            new InstallableWheelNameMatcher(python),
            PublishedDistributionFetcher.WheelFilter.BEST,
            checksAllPlatforms);
    return new PublishedUpdateCheck(
            new UpdateFileSelector(finder, python, targets.resolvedInputs()),
            changes(),
            dependency -> findNewPin(dependency, indexFinder),
            new WheelToSdistQuickCheck(
                new PublishedDistributionFetcher(store, index), updateCheck.asamanVersion()),
            updateCheck.start(index),
            updateCheck.listener())
        .run(dependencies);
  }

  /// Returns empty for a release that a member of the workspace had before.
  private Optional<PackageHistory.NewPin> findNewPin(
      DependencyToVerify dependency, ReleaseIndexFinder indexFinder) {
    return dependency
        .listedAt()
        .filter(_ ->
            DependencyToVerify.listPins(changes().underOtherRules())
                .noneMatch(old ->
                    old.release().equals(dependency.release())
                        && old.hashes().containsAll(dependency.hashes())))
        .map(place ->
            PackageHistory.NewPin.of(
                Path.of(place.file()), dependency, updateCheck.verifyConfig(), indexFinder));
  }

  private static CheckedRelease addIndexChange(CheckedRelease release, IndexChange change) {
    return release.mapResults(result ->
        result.withUpdate(
            UpdateCheck.addIndexChange(
                result.update().orElseThrow(), release.dependency().release(), change)));
  }
}
