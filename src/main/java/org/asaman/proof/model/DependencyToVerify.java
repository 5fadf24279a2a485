package org.asaman.proof.model;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// A release that gets installed, with the files that the input permits.
///
/// @param hashes empty if the input permits every file
/// @param files the names that a lock gives to the hashes
/// @param index the index that a lock names for it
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

  /// Empty unless the line pins one version from an index.
  public static Optional<DependencyToVerify> of(RequirementLine line) {
    return line.target() instanceof RequirementTarget.Named(Requirement requirement)
        ? findPinnedRelease(requirement)
            .map(release ->
                new DependencyToVerify(
                    release, line.hashes(), line.files(), Optional.of(line.origin()), line.index()))
        : Optional.empty();
  }

  /// The one release of an index that a requirement names.
  public static Optional<Release> findPinnedRelease(Requirement requirement) {
    return requirement
        .specifier()
        .pinnedVersion()
        .filter(_ -> requirement.url().isEmpty())
        .map(version -> new Release(requirement.name(), version));
  }

  /// Equal for two dependencies that permit the same files.
  public List<?> allowedFilesKey() {
    return List.of(release, Set.copyOf(hashes), files, index);
  }
}
