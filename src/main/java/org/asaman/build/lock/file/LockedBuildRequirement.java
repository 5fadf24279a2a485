package org.asaman.build.lock.file;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;

/// An entry in the build lock for one version of a build tool, such as setuptools 70.0.
///
/// @param files the tool's wheels and sdist, each with at least one hash
/// @param prebuiltWheelReason present if the tool may use a prebuilt wheel despite
///   `--build-deps=source`. One possible reason is that the user passed `--allow-binary`
public record LockedBuildRequirement(
    Release release,
    List<DistributionFile> files,
    Optional<BuildToolWheel.Origin> prebuiltWheelReason) {

  public LockedBuildRequirement {
    files = files.stream().sorted(Comparator.comparing(DistributionFile::filename)).toList();
  }

  /// Returns true if the build lock lists no wheel for this build tool. The tool must then be built
  /// from source.
  public boolean isSourceOnly() {
    return files.stream().noneMatch(DistributionFile::isWheel);
  }

  /// Returns true if this build tool comes from a folder or wheel in the user's project. Such a
  /// tool needs no download, so its `files` list is empty.
  public boolean isFromProject() {
    return files.isEmpty();
  }

  public boolean isBinaryAllowed() {
    return prebuiltWheelReason.equals(Optional.of(BuildToolWheel.Origin.ALLOWED));
  }

  /// Returns the name, version and allowed hashes for installing this build tool.
  ///
  /// @param cutoff only wheels uploaded before this time are allowed; empty to allow all wheels
  PinnedBuildRequirement toPin(Optional<Instant> cutoff) {
    // A tool from the user's own project must never be replaced by a package of the same name from
    // an index. Require an all-zero hash, which no download can match.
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

  /// Returns false for a wheel that was uploaded at or after the cutoff date, and true for any
  /// other file.
  ///
  /// Wheels are checked because maintainers can add one to an old release, and a build might then
  /// install a different wheel. Sdists need no check, because a release cannot get a second sdist.
  private static boolean isWithinCutoff(DistributionFile file, Optional<Instant> cutoff) {
    return !file.isWheel()
        || cutoff.isEmpty()
        || file.uploadTime().map(time -> time.isBefore(cutoff.get())).orElse(true);
  }

  /// Merges this lock file entry with a newer entry for the same build tool.
  ///
  /// If both entries list wheels, the result lists the files of both. Otherwise the result is the
  /// newer entry.
  ///
  /// @throws AsamanException if the entries have different hashes for the same file name
  public LockedBuildRequirement merge(LockedBuildRequirement newer) {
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
    return new LockedBuildRequirement(
        release, List.copyOf(filesByName.values()), prebuiltWheelReason);
  }

  public LockedBuildRequirement withPrebuiltWheelReason(Optional<BuildToolWheel.Origin> reason) {
    return new LockedBuildRequirement(release, files, reason);
  }
}
