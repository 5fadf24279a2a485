package org.asaman.build.lock.file;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.formats.requirements.Release;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.platform.PythonBuildTarget;

/// The build tools that a build lock pins for one of the user's own projects, on one target.
///
/// @param path the project's folder, relative to the build lock, such as `.` or `packages/api`
/// @param lock has the target's Python, no toolchain, and the project as its only entry
public record OwnProjectPins(String path, BuildLock lock) {
  public LockedPackage entry() {
    return lock.projectEntry();
  }

  public boolean isFor(String otherPath, PythonBuildTarget target) {
    return path.equals(otherPath) && lock.target().equals(target);
  }

  /// Returns the hashes of [#listFiles].
  public SortedSet<String> listHashes() {
    return listFiles().values().stream()
        .flatMap(List::stream)
        .flatMap(file -> file.hashes().stream())
        .map(String::valueOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns the files that an installation of the project may use, for each of its tools.
  public SortedMap<Release, List<DistributionFile>> listFiles() {
    SortedMap<Release, List<DistributionFile>> files = new TreeMap<>();
    for (PinnedBuildRequirement pin : lock.toolPins(entry())) {
      boolean isSourceOnly = lock.requirement(pin.release()).isSourceOnly();
      files.put(
          pin.release(),
          lock.filesFor(pin).orElseThrow().stream()
              .filter(file -> isSourceOnly || lock.fitsToolPython(file))
              .toList());
    }
    return files;
  }
}
