package org.asaman.engine.lock.file;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;

/// A build requirement pinned to one version, with all of its files.
///
/// @param files the wheels and the sdist, each with at least one hash
/// @param binaryOrigin why a published wheel is used despite `--build-deps=source`: `SEED` or
///   `ALLOWED`
public record LockedRequirement(
    Release release, List<DistributionFile> files, Optional<BuildToolWheel.Origin> binaryOrigin) {

  public LockedRequirement {
    files = files.stream().sorted(Comparator.comparing(DistributionFile::filename)).toList();
  }

  /// Returns true if no wheel is locked, so asaman has to build one.
  public boolean isSourceOnly() {
    return files.stream().noneMatch(DistributionFile::isWheel);
  }

  /// Returns true if the project itself supplies this tool as a folder or a wheel. Only its version
  /// is pinned then.
  public boolean isFromProject() {
    return files.isEmpty();
  }

  public boolean isBinaryAllowed() {
    return binaryOrigin.equals(Optional.of(BuildToolWheel.Origin.ALLOWED));
  }

  /// Returns a pin that accepts any file that existed at the cutoff date.
  ///
  /// @param cutoff the date used to resolve the requirement; empty to accept all files
  PinnedBuildRequirement toPin(Optional<Instant> cutoff) {
    // An all-zero hash ensures that no file from an index can replace the project's own tool.
    if (isFromProject()) {
      return new PinnedBuildRequirement(
          release.name(), release.version(), List.of(Hash.sha256("0".repeat(64))));
    }
    return new PinnedBuildRequirement(
        release.name(),
        release.version(),
        files.stream()
            .filter(file -> isWithinCutoff(file, cutoff))
            .flatMap(file -> file.hashes().stream())
            .distinct()
            .toList());
  }

  /// Returns false for a wheel uploaded at or after the cutoff, because wheels added to a release
  /// later must not change a build. The sdist always passes, as a release has only one.
  private static boolean isWithinCutoff(DistributionFile file, Optional<Instant> cutoff) {
    return !file.isWheel()
        || cutoff.isEmpty()
        || file.uploadTime().map(time -> time.isBefore(cutoff.get())).orElse(true);
  }

  /// Returns this requirement with the files of `newer` added. If either has no wheels, returns
  /// `newer`.
  ///
  /// @throws AsamanException if the hash of a file has changed
  public LockedRequirement merge(LockedRequirement newer) {
    if (isSourceOnly() || newer.isSourceOnly()) {
      return newer;
    }
    SortedMap<String, DistributionFile> filesByName = new TreeMap<>();
    newer.files.forEach(file -> filesByName.put(file.filename(), file));
    for (DistributionFile file : files) {
      DistributionFile newerFile = filesByName.put(file.filename(), file);
      if (newerFile != null && newerFile.hashes().stream().noneMatch(file.hashes()::contains)) {
        throw new AsamanException(
            new Problem.HashMismatch(
                file.filename(),
                file.hashes().stream().map(Hash::toString).toList(),
                newerFile.hashes().stream().map(Hash::toString).collect(Collectors.joining(", "))));
      }
    }
    return new LockedRequirement(release, List.copyOf(filesByName.values()), binaryOrigin);
  }

  public LockedRequirement withBinaryOrigin(Optional<BuildToolWheel.Origin> origin) {
    return new LockedRequirement(release, files, origin);
  }
}
