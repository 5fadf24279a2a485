package org.asaman.proof.check.repository;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.source.git.CachedGitClone;
import org.asaman.engine.source.git.GitCommit;
import org.asaman.engine.source.git.GitRefs;
import org.asaman.formats.requirements.Release;

/// The release that an update replaces. An uploader can release old code under a new number, so the
/// update's commit must not be older than this release's.
///
/// @param commit supplies the ID of the commit that matches its files, if that is known
public record ReleaseBaseline(
    Release release, Optional<Instant> uploadTime, Supplier<Optional<String>> commit) {
  /// How an update's commit relates to that of the baseline.
  public enum Order {
    FOLLOWS,
    OLDER,
    /// The old release matches no commit and has no tag, so the order is unknown.
    UNKNOWN
  }

  /// @param isReleaseLine whether the commit is tagged or on a main branch. If the baseline came
  ///   from a maintenance branch, such a commit has only copies of its fixes, so the dates are
  ///   compared instead
  Order compare(CachedGitClone gitClone, GitRefs refs, GitCommit update, boolean isReleaseLine) {
    List<GitRefs.Ref> tags = new ReleaseGitTagMatcher(release).findMatchingTags(refs.tags());
    // The usual case needs no download of the baseline's sdist.
    if (isReleaseLine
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
                    || (isReleaseLine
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
