package org.asaman.build.lock.file;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.python.LinuxPlatformTag;

/// Resolves git merge conflicts in a build lock. Combines the entries of both sides, and drops
/// those that conflict. Afterwards, `asaman lock` adds missing entries and removes unused ones.
final class LockMergeConflictResolver {
  private LockMergeConflictResolver() {}

  static MultiTargetBuildLock merge(MultiTargetBuildLock ours, MultiTargetBuildLock theirs) {
    List<BuildLock> builders =
        new ArrayList<>(mergeAll(ours.buildPythons(), theirs.buildPythons()));
    List<BuildLock> theirTargets =
        theirs.locks().stream()
            .filter(lock ->
                ours.first().rules().supportsMultiTargetLock()
                    || ours.find(lock.target()).isPresent())
            .toList();
    List<BuildLock> targets = new ArrayList<>();
    for (BuildLock target : mergeAll(ours.locks(), theirTargets)) {
      targets.add(withMergedBuilders(target, builders));
      builders.add(targets.getLast());
    }
    // Git may have mixed the lines of a project that the sides pin differently.
    List<OwnProjectPins> projects =
        Stream.concat(ours.projects().stream(), theirs.projects().stream())
            .distinct()
            .filter(pins ->
                Stream.of(ours, theirs)
                    .flatMap(side -> side.findProject(pins.path(), pins.lock().target()).stream())
                    .allMatch(pins::equals))
            .toList();
    return new MultiTargetBuildLock(targets, projects);
  }

  /// Merges the locks that are for the same Python and platform, and keeps the others.
  private static List<BuildLock> mergeAll(List<BuildLock> ours, List<BuildLock> theirs) {
    Map<PythonBuildTarget, BuildLock> locks = new LinkedHashMap<>();
    Stream.concat(ours.stream(), theirs.stream())
        .forEach(lock -> locks.putIfAbsent(lock.target(), lock));
    locks.replaceAll((target, lock) -> {
      Predicate<BuildLock> fits =
          other -> other.target().equals(target) && other.isValidWithToolchain(lock.toolchain());
      return mergeTarget(lock, theirs.stream().filter(fits).findFirst().orElse(lock));
    });
    return List.copyOf(locks.values());
  }

  /// Makes the shared packages of a target refer to the merged locks. Drops those whose entry the
  /// merge has dropped.
  private static BuildLock withMergedBuilders(BuildLock target, List<BuildLock> candidates) {
    SortedMap<Release, BuildLock> builders = new TreeMap<>();
    target
        .builders()
        .forEach((release, builder) ->
            candidates.stream()
                .filter(candidate -> candidate.builds(release, builder.python()))
                .findFirst()
                .ifPresent(candidate -> builders.put(release, candidate)));
    return target.withBuilders(builders);
  }

  private static BuildLock mergeTarget(BuildLock ours, BuildLock theirs) {
    SortedMap<Release, LockedBuildRequirement> tools = new TreeMap<>(theirs.requirements());
    ours.requirements()
        .forEach((release, tool) -> tools.merge(release, tool, LockedBuildRequirement::merge));
    // Drop any tool entry that lists wheels of another release. Git merges line by line, so it can
    // put a setuptools 69 wheel into the entry for setuptools 70.
    tools
        .values()
        .removeIf(tool ->
            tool.files().stream()
                .anyMatch(file -> file.isWheel() && !file.belongsTo(tool.release())));
    SortedMap<Release, LockedPackage> packages = new TreeMap<>(theirs.packages());
    packages.putAll(ours.packages());
    // If both branches changed a package's entry, git may have mixed their lines. Drop such
    // entries; `asaman lock` recreates them.
    Set<ProjectName> conflictingNames = changedPackages(ours, theirs);
    conflictingNames.retainAll(changedPackages(theirs, ours));
    packages
        .values()
        .removeIf(entry ->
            conflictingNames.contains(entry.release().name())
                || !tools.keySet().containsAll(entry.buildRequirements()));
    // Published wheels that the other branch chose for another `--plat` are chosen again.
    Optional<LinuxPlatformTag> platform = ours.publishedPlatform().or(theirs::publishedPlatform);
    List<DistributionFile> publishedWheels =
        Stream.of(ours, theirs)
            .filter(side -> side.publishedPlatform().or(() -> platform).equals(platform))
            .flatMap(side -> side.publishedWheels().stream())
            .toList();
    SortedMap<Release, BuildLock> builders = new TreeMap<>(theirs.builders());
    builders.putAll(ours.builders());
    builders.keySet().removeAll(packages.keySet());
    return new BuildLock(ours.interpreter(), ours.fromSource(), packages, tools)
        .withBuilders(builders)
        .withToolchain(ours.toolchain())
        .withPublishedWheels(publishedWheels, platform);
  }

  private static Set<ProjectName> changedPackages(BuildLock side, BuildLock other) {
    return side.packages().values().stream()
        .filter(entry -> !entry.equals(other.packages().get(entry.release())))
        .map(entry -> entry.release().name())
        .collect(Collectors.toCollection(HashSet::new));
  }
}
