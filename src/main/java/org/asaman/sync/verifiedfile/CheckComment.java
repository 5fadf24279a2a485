package org.asaman.sync.verifiedfile;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;

/// A `# checked:` or `# unchecked:` comment in the verified file (`verified-*.txt`). It gives one
/// release's result in the update check, which compares a new release with its git commit.
///
/// @param release the release, without a local version label
/// @param repository the URL of the release's git repository without credentials, or the name of a
///   local repository's directory
/// @param sdists the hashes of the release's locked sdists
/// @param previous the earlier release to compare with; present only while the check has yet to run
public record CheckComment(
    Release release,
    Status status,
    Optional<String> repository,
    Optional<String> commit,
    Set<Hash> sdists,
    Scope scope,
    Optional<ListedRelease> previous) {
  /// Whether the release was compared with a commit of its repository, and if not, why. Do not
  /// rename these constants: they are written into verified files.
  public enum Status {
    COMPARED,
    /// The code host did not answer.
    UNREACHABLE,
    /// The sync ran offline, or with the check turned off.
    SKIPPED,

    /// `asaman sync --check-all` has stopped the release, which the project already had.
    STOPPED,
    /// The release was not checked, because it was already locked and more than two weeks old at
    /// the project's first sync.
    FIRST_SYNC,
    /// The verified file has no comment for the release, because it was added before the project
    /// used the update check.
    UNRECORDED,
    NO_REPOSITORY,
    NEW_REPOSITORY,
    HOST_NOT_ALLOWED,
    REPOSITORY_NOT_FOUND,
    NO_COMMIT,
    TOO_LARGE,
    UNREADABLE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// Which wheels of the release later syncs accept without running the update check again.
  public enum Scope {
    /// The wheels in the verified file, and any other wheel that is built from the same sdist.
    SDIST,
    /// Only the wheels in the verified file. This is used for published wheels, and for a release
    /// whose sdist differs from its git commit.
    WHEELS
  }

  /// Creates a comment without a repository or a commit.
  public static CheckComment of(Release release, Status status, Set<Hash> sdists) {
    return new CheckComment(
        release, status, Optional.empty(), Optional.empty(), sdists, Scope.SDIST, Optional.empty());
  }

  /// Creates a `reason=stopped` comment, with the repository and the previous release of `old`.
  public static CheckComment ofStop(Release release, Optional<CheckComment> old) {
    return of(release, Status.STOPPED, Set.of())
        .withSource(old.flatMap(CheckComment::repository), Optional.empty())
        .withPrevious(old.flatMap(CheckComment::previous));
  }

  public boolean isStopped() {
    return status == Status.STOPPED;
  }

  /// Returns true if the release has yet to pass the update check, so that each later sync tries it
  /// again.
  public boolean isPending() {
    return status == Status.UNREACHABLE || status == Status.SKIPPED || isStopped();
  }

  /// Returns true if the release has had no update check, and only `asaman sync --check-all` runs
  /// one.
  public boolean isOnlyTrusted() {
    return status == Status.FIRST_SYNC || status == Status.UNRECORDED;
  }

  /// Returns true if the update check has run on the release, whether or not it found a commit.
  public boolean hasResult() {
    return !isOnlyTrusted() && !isPending();
  }

  /// Returns false if this is only a placeholder for a release that has no comment in the verified
  /// file.
  public boolean isInFile() {
    return status != Status.UNRECORDED;
  }

  public CheckComment withSource(Optional<String> url, Optional<String> newCommit) {
    return new CheckComment(
        release,
        status,
        url.map(CheckCommentFormat::formatRepository),
        newCommit,
        sdists,
        scope,
        previous);
  }

  public CheckComment withScope(Scope newScope) {
    return new CheckComment(release, status, repository, commit, sdists, newScope, previous);
  }

  public CheckComment withPrevious(Optional<ListedRelease> newPrevious) {
    return new CheckComment(release, status, repository, commit, sdists, scope, newPrevious);
  }
}
