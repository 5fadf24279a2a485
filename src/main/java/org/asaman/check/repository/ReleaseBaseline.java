package org.asaman.check.repository;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.requirements.Release;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitCommit;
import org.asaman.host.git.GitRefs;

/// The release that an update replaces. An uploader can release old code under a new number, so the
/// update's commit must not be older than this release's.
///
/// @param commit supplies the ID of the commit that matches this release's files, if that is known
public record ReleaseBaseline(
    Release release, Optional<Instant> uploadTime, Supplier<Optional<String>> commit) {
  /// Whether an update's commit is at least as new as the previous release's commit.
  public enum Order {
    FOLLOWS,
    OLDER,
    /// The old release matches no commit and has no tag, so the order is unknown.
    UNKNOWN
  }

  /// Returns whether the `update` commit is older than this release's commit.
  ///
  /// A commit is newer if it descends from this one. If this release came from a maintenance
  /// branch, `update` has only copies of its fixes, so the repository must then vouch for it. An
  /// uploader can pick any commit, but cannot tag or edit it.
  ///
  /// @param isOwnCommit whether `update` has the tag of its release, or declares its version
  public Order compare(
      CachedGitClone gitClone, GitRefs refs, GitCommit update, boolean isOwnCommit) {
    List<GitRefs.Ref> tags = new ReleaseGitTagMatcher(release).findTagsOfVersion(refs.tags());
    // Fast path that avoids downloading the old sdist: the update's commit descends from the old
    // release's tags, and is dated after its upload.
    if (isOwnCommit
        && uploadTime.filter(update.time()::isAfter).isPresent()
        && !tags.isEmpty()
        && tags.stream()
            .allMatch(tag ->
                gitClone.findCommit(tag.commit()).isPresent()
                    && gitClone.isAncestor(tag.commit(), update.id()))) {
      return Order.FOLLOWS;
    }
    return findCommit(gitClone, tags)
        .map(old ->
            gitClone.isAncestor(old.id(), update.id())
                    || (isOwnCommit
                        && !update.time().isBefore(old.time())
                        && !gitClone.mayBeAncestor(update.id(), old.id()))
                ? Order.FOLLOWS
                : Order.OLDER)
        .orElse(Order.UNKNOWN);
  }

  private Optional<GitCommit> findCommit(CachedGitClone gitClone, List<GitRefs.Ref> tags) {
    return commit
        .get()
        .flatMap(gitClone::findCommit)
        .or(() -> {
          gitClone.fetchHistory(tags);
          return tags.stream()
              .flatMap(tag -> gitClone.findCommit(tag.commit()).stream())
              .max(Comparator.comparing(GitCommit::time));
        });
  }
}
