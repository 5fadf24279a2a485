package org.asaman.proof.check.update;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;

/// What a project's own files say about the past of a package. An uploader cannot change any of it.
///
/// @param replaced empty if the package is new to the project
/// @param pendingRepository the repository of a new package whose check is pending because its host
///   did not answer
/// @param writesComment whether a check comment will name this update's repository. Without one,
///   the next update can learn the repository only from this release's files
/// @param trustsOldSdist whether the new sdist may keep the differences that the old sdist had from
///   its commit. False if the project used a wheel of the old release, because its sdist was then
///   never checked
public record PackageHistory(
    Optional<Replaced> replaced,
    Optional<String> pendingRepository,
    boolean writesComment,
    boolean trustsOldSdist) {
  public PackageHistory(
      Optional<Replaced> replaced, Optional<String> pendingRepository, boolean writesComment) {
    this(replaced, pendingRepository, writesComment, /* trustsOldSdist= */ false);
  }

  /// The release that the project has used so far. Only files with these hashes belong to it. If
  /// both lists are empty, the project's lock has no hashes, and any file does.
  ///
  /// @param wheels the project's own copies of the release's wheels
  /// @param repository the repository that the release's check comment names
  public record Replaced(
      Release release,
      List<Hash> sdistHashes,
      List<Hash> wheelHashes,
      List<Path> wheels,
      Optional<String> repository,
      RepositoryEvidence evidence) {
    boolean hasHashes() {
      return !sdistHashes.isEmpty() || !wheelHashes.isEmpty();
    }

    /// Describes a release for which the project has nothing but the hashes in a lock.
    public static Replaced ofLock(Release release, List<Hash> hashes) {
      return ofLock(release, hashes, hashes);
    }

    public static Replaced ofLock(Release release, List<Hash> sdistHashes, List<Hash> wheelHashes) {
      return new Replaced(
          release, sdistHashes, wheelHashes, List.of(), Optional.empty(), RepositoryEvidence.NONE);
    }
  }

  /// What a release's check comment says about its repository.
  public enum RepositoryEvidence {
    /// The release was compared with a commit there.
    COMPARED,
    /// The check comment names the release's repository, if any, but nothing was compared with it.
    IN_COMMENT,
    /// An update introduced the repository, so it may be the uploader's own.
    UNCONFIRMED,
    /// The release has no check comment, or was unreadable.
    NONE
  }

  public static PackageHistory withoutComments(Optional<Replaced> replaced) {
    return new PackageHistory(replaced, Optional.empty(), /* writesComment= */ false);
  }
}
