package org.asaman.engine.lock.file;

import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Finds the pins that still hold after git merged a lock. `asaman lock` then adds what is missing,
/// and drops what no line needs.
final class LockConflictResolver {
  private LockConflictResolver() {}

  static MultiTargetLock of(MultiTargetLock ours, MultiTargetLock theirs) {
    return new MultiTargetLock(
        Stream.concat(
                ours.all().stream(),
                theirs.all().stream()
                    .filter(one ->
                        ours.first().rules().hasLockTargets() && ours.find(one.target()).isEmpty()))
            .map(one ->
                of(
                    one,
                    theirs
                        .find(one.target())
                        .filter(other -> other.holdsWith(one.toolchain()))
                        .orElse(one)))
            .toList());
  }

  private static BuildLock of(BuildLock ours, BuildLock theirs) {
    SortedMap<Release, LockedRequirement> tools = new TreeMap<>(theirs.requirements());
    ours.requirements()
        .forEach((release, tool) -> tools.merge(release, tool, LockedRequirement::with));
    // Git merges by lines, so a tool may end up with the files of another version.
    tools
        .values()
        .removeIf(tool ->
            tool.files().stream().anyMatch(file -> file.isWheel() && !file.belongsTo(tool.release())));
    SortedMap<Release, LockedPackage> packages = new TreeMap<>(theirs.packages());
    packages.putAll(ours.packages());
    // The entry of a package that both sides changed may mix their lines.
    Set<ProjectName> mixed = changed(ours, theirs);
    mixed.retainAll(changed(theirs, ours));
    packages
        .values()
        .removeIf(one ->
            mixed.contains(one.release().name())
                || !tools.keySet().containsAll(one.buildRequirements()));
    return new BuildLock(ours.interpreter(), ours.fromSource(), packages, tools)
        .with(ours.toolchain())
        .withPublished(
            Stream.concat(ours.published().stream(), theirs.published().stream()).toList());
  }

  private static Set<ProjectName> changed(BuildLock side, BuildLock other) {
    return side.packages().values().stream()
        .filter(one -> !one.equals(other.packages().get(one.release())))
        .map(one -> one.release().name())
        .collect(Collectors.toCollection(HashSet::new));
  }
}
