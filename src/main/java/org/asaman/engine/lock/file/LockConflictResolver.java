package org.asaman.engine.lock.file;

import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Resolves a git merge of a build lock by keeping the pins that are still valid. `asaman lock`
/// then adds the missing pins, and drops those that no requirement needs.
final class LockConflictResolver {
  private LockConflictResolver() {}

  static MultiTargetLock merge(MultiTargetLock ours, MultiTargetLock theirs) {
    return new MultiTargetLock(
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
                        .filter(theirLock -> theirLock.isValidWith(lock.toolchain()))
                        .orElse(lock)))
            .toList());
  }

  private static BuildLock mergeTarget(BuildLock ours, BuildLock theirs) {
    SortedMap<Release, LockedRequirement> tools = new TreeMap<>(theirs.requirements());
    ours.requirements()
        .forEach((release, tool) -> tools.merge(release, tool, LockedRequirement::merge));
    // Git merges line by line, so a tool may end up with the files of another version.
    tools
        .values()
        .removeIf(tool ->
            tool.files().stream()
                .anyMatch(file -> file.isWheel() && !file.belongsTo(tool.release())));
    SortedMap<Release, LockedPackage> packages = new TreeMap<>(theirs.packages());
    packages.putAll(ours.packages());
    // Drop packages that both sides changed, because their entries may mix lines from both.
    Set<ProjectName> conflictingNames = changedPackages(ours, theirs);
    conflictingNames.retainAll(changedPackages(theirs, ours));
    packages
        .values()
        .removeIf(entry ->
            conflictingNames.contains(entry.release().name())
                || !tools.keySet().containsAll(entry.buildRequirements()));
    return new BuildLock(ours.interpreter(), ours.fromSource(), packages, tools)
        .withToolchain(ours.toolchain())
        .withPublishedWheels(
            Stream.concat(ours.publishedWheels().stream(), theirs.publishedWheels().stream())
                .toList());
  }

  private static Set<ProjectName> changedPackages(BuildLock side, BuildLock other) {
    return side.packages().values().stream()
        .filter(entry -> !entry.equals(other.packages().get(entry.release())))
        .map(entry -> entry.release().name())
        .collect(Collectors.toCollection(HashSet::new));
  }
}
