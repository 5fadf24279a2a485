package org.asaman.engine.lock.file;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;

/// A build requirement at one version, with all of its files.
///
/// @param files its wheels and its sdist, each with at least one hash
/// @param binary why it is taken as a wheel where the rest of the chain is built from source: as a
///   `SEED` or as `ALLOWED`
public record LockedRequirement(
    Release release, List<DistributionFile> files, Optional<BuildToolWheel.Origin> binary) {

  public LockedRequirement {
    files = files.stream().sorted(Comparator.comparing(DistributionFile::filename)).toList();
  }

  /// Whether it has no wheel, so that asaman builds one.
  public boolean isSource() {
    return files.stream().noneMatch(DistributionFile::isWheel);
  }

  /// Whether the project has it as a folder or a wheel, so that only its version is pinned.
  public boolean isFromProject() {
    return files.isEmpty();
  }

  public boolean isAllowed() {
    return binary.equals(Optional.of(BuildToolWheel.Origin.ALLOWED));
  }

  /// The requirement as it is installed: any of the files that were there will do.
  ///
  /// @param before the moment as of which it was resolved; empty if all files count
  PinnedBuildRequirement pin(Optional<Instant> before) {
    if (isFromProject()) { // No file of an index may stand for it, and none has this hash.
      return new PinnedBuildRequirement(release.name(), release.version(), List.of(Hash.sha256("0".repeat(64))));
    }
    return new PinnedBuildRequirement(
        release.name(),
        release.version(),
        files.stream()
            .filter(file -> wasThere(file, before))
            .flatMap(file -> file.hashes().stream())
            .distinct()
            .toList());
  }

  /// A version may get further wheels later, which must not change a build; of sdists there is one.
  private static boolean wasThere(DistributionFile file, Optional<Instant> before) {
    return !file.isWheel()
        || before.isEmpty()
        || file.uploadTime().map(time -> time.isBefore(before.get())).orElse(true);
  }

  /// This requirement with the files that an index lists now beside those of an earlier lock.
  ///
  /// @throws AsamanException if one has another hash than it had
  public LockedRequirement with(LockedRequirement now) {
    if (isSource() || now.isSource()) {
      return now;
    }
    SortedMap<String, DistributionFile> all = new TreeMap<>();
    now.files.forEach(file -> all.put(file.filename(), file));
    for (DistributionFile file : files) {
      DistributionFile other = all.put(file.filename(), file);
      if (other != null && other.hashes().stream().noneMatch(file.hashes()::contains)) {
        throw new AsamanException(
            new Problem.HashMismatch(
                file.filename(),
                file.hashes().stream().map(Hash::toString).toList(),
                other.hashes().stream().map(Hash::toString).collect(Collectors.joining(", "))));
      }
    }
    return new LockedRequirement(release, List.copyOf(all.values()), binary);
  }

  public LockedRequirement with(Optional<BuildToolWheel.Origin> other) {
    return new LockedRequirement(release, files, other);
  }
}
