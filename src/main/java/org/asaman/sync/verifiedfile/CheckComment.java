package org.asaman.sync.verifiedfile;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;

/// A comment in the verified file that gives the result of the update check of one release.
///
/// @param release the release, without a local version label
/// @param repository the URL without credentials, or the name of a local repository's directory
/// @param sdists the hashes of the release's locked sdists
/// @param previous the last release that was not pending; present only in a pending comment
public record CheckComment(
    Release release,
    Status status,
    Optional<String> repository,
    Optional<String> commit,
    Set<Hash> sdists,
    Scope scope,
    Optional<ListedRelease> previous) {
  /// Whether the release was compared with a commit, or why not. Verified files store these names.
  public enum Status {
    COMPARED,
    /// The code host did not answer.
    UNREACHABLE,
    /// The sync ran offline, or with the check turned off.
    SKIPPED,
    /// The release was older than two weeks at the project's first sync.
    FIRST_SYNC,
    /// The project got the release before it had check comments.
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

  /// Which wheels of the release need no further check.
  public enum Scope {
    /// The listed wheels, and any other that is built from the same sdist.
    SDIST,
    /// Only the listed wheels: they are published ones, or the sdist differs from its commit.
    WHEELS
  }

  /// Creates a comment that names no repository.
  public static CheckComment of(Release release, Status status, Set<Hash> sdists) {
    return new CheckComment(
        release, status, Optional.empty(), Optional.empty(), sdists, Scope.SDIST, Optional.empty());
  }

  /// Whether the check has yet to run, so that each later sync tries again.
  public boolean isPending() {
    return status == Status.UNREACHABLE || status == Status.SKIPPED;
  }

  /// Whether the verified file has this comment. For a release without one, asaman uses a
  /// placeholder with the status [Status#UNRECORDED].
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
