package org.asaman.engine.lock.file;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.toolchain.python.LinuxPlatformTag;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Resolves git merge conflicts in a build lock. Combines the entries of both sides, and drops
/// those that conflict. Afterwards, `asaman lock` adds missing entries and removes unused ones.
final class LockMergeConflictResolver {
  private LockMergeConflictResolver() {}

  static MultiTargetBuildLock merge(MultiTargetBuildLock ours, MultiTargetBuildLock theirs) {
    return new MultiTargetBuildLock(
        Stream.concat(
                ours.locks().stream(),
                theirs.locks().stream()
                    .filter(lock ->
                        ours.first().rules().supportsMultiTargetLock()
                            && ours.find(lock.target()).isEmpty()))
            .map(lock ->
                mergeTarget(
                    lock,
                    theirs
                        .find(lock.target())
                        .filter(theirLock -> theirLock.isValidWithToolchain(lock.toolchain()))
                        .orElse(lock)))
            .toList());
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
    return new BuildLock(ours.interpreter(), ours.fromSource(), packages, tools)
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
