package org.asaman.check.review;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.input.IndexChange;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.input.InstallableWheelNameMatcher;
import org.asaman.check.input.ProjectDifference;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.ReleaseIndexFinder;
import org.asaman.check.input.ReleaseIndexFinder.UpdateIndexes;
import org.asaman.check.input.UpdateFileSelector;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.review.PublishedUpdateCheck.CheckedRelease;
import org.asaman.check.update.PackageHistory;
import org.asaman.check.update.UpdateCheck;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.packagemanager.ProjectCooldown;
import org.asaman.host.project.DependencyFileCache;
import org.asaman.host.python.PythonInterpreter;

/// Checks the dependency updates in a lock file, using for each the package index that it comes
/// from. Used by `asaman review` and `asaman verify --since --check-updates`.
public record LockedUpdatesCheck(
    VerifyTargets targets,
    DependencyFileCache files,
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

  /// Checks each update, and then compares what it requires with what the project lists.
  ///
  /// @param earlier the results for other lock files, to which this check adds its own
  public List<CheckedRelease> run(
      List<DependencyToVerify> updates, Map<List<?>, CheckedRelease> earlier)
      throws InterruptedException {
    List<CheckedRelease> releases = new ArrayList<>();
    List<DependencyToVerify> pending = new ArrayList<>();
    for (DependencyToVerify update : updates) {
      Optional.ofNullable(earlier.get(keyOf(update)))
          .ifPresentOrElse(releases::add, () -> pending.add(update));
    }
    for (CheckedRelease release : pending.isEmpty() ? List.<CheckedRelease>of() : check(pending)) {
      releases.add(release);
      if (!release.updates().isEmpty() && !release.dependency().hashes().isEmpty()) {
        earlier.put(keyOf(release.dependency()), release);
      }
    }
    return new UpdateRequirementsCheck(
            targets,
            files,
            python,
            new PublishedDistributionFetcher(updateCheck.store(), updateCheck.index()))
        .run(releases);
  }

  /// Returns everything that the result for an update depends on.
  private List<?> keyOf(DependencyToVerify dependency) {
    return List.of(
        dependency.release(),
        Set.copyOf(dependency.hashes()),
        changes()
            .findReplacedDependency(dependency)
            .map(old -> List.of(old.release(), Set.copyOf(old.hashes()))),
        updateCheck.verifyConfig().repository(),
        dependency
            .listedAt()
            .map(place -> ProjectCooldown.read(Path.of(place.file()), updateCheck.verifyConfig())),
        python.version(),
        targets.resolvedInputs().noBinaryProjects().contains(dependency.release().name()),
        targets.resolvedInputs().otherPlatformReleases().contains(dependency.release()));
  }

  private List<CheckedRelease> check(List<DependencyToVerify> dependencies)
      throws InterruptedException {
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
