package org.asaman.check.result;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// A package release to verify, as pinned by a lock file or a requirement.
///
/// @param hashes the hashes that an installer may accept; empty to accept any file of the release
/// @param files the wheels and sdists that the lock file lists
/// @param index the package index that the lock file names for the release
public record DependencyToVerify(
    Release release,
    List<Hash> hashes,
    List<LockedFile> files,
    Optional<LineLocation> listedAt,
    Optional<LockedPackageIndex> index) {
  public static DependencyToVerify of(Release release) {
    return new DependencyToVerify(
        release, List.of(), List.of(), Optional.empty(), Optional.empty());
  }

  public static DependencyToVerify of(Release release, String sha256) {
    List<Hash> hashes = List.of(Hash.sha256(sha256));
    return new DependencyToVerify(release, hashes, List.of(), Optional.empty(), Optional.empty());
  }

  /// Converts a requirement line to a dependency. Returns empty unless the line pins an exact
  /// version from an index.
  public static Optional<DependencyToVerify> of(RequirementLine line) {
    return line.target() instanceof RequirementTarget.Named(Requirement requirement)
        ? findPinnedRelease(requirement)
            .map(release ->
                new DependencyToVerify(
                    release, line.hashes(), line.files(), Optional.of(line.origin()), line.index()))
        : Optional.empty();
  }

  /// Converts each line that pins an exact version from an index.
  public static Stream<DependencyToVerify> listPins(List<RequirementLine> lines) {
    return lines.stream().flatMap(line -> of(line).stream());
  }

  /// Returns the release that a requirement such as `demo==1.0` pins. Returns empty for a version
  /// range or a URL.
  public static Optional<Release> findPinnedRelease(Requirement requirement) {
    return requirement
        .specifier()
        .pinnedVersion()
        .filter(_ -> requirement.url().isEmpty())
        .map(version -> new Release(requirement.name(), version));
  }

  /// Returns true if an installer would accept a file with the hash `sha256` from the release
  /// `other` for this dependency.
  public boolean allows(Release other, String sha256) {
    return release.equals(other) && (hashes.isEmpty() || hashes.contains(Hash.sha256(sha256)));
  }

  /// Returns a key that is equal for duplicates of this dependency, even if they come from
  /// different requirements files.
  public List<?> deduplicationKey() {
    return List.of(release, Set.copyOf(hashes), files, index);
  }
}
