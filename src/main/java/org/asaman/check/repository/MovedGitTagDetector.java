package org.asaman.check.repository;

import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.GitRefs;
import org.asaman.host.git.GitRefs.Ref;
import org.asaman.host.git.GitRemote;

/// Detects a release tag that points to a different commit than when asaman first saw it. The saved
/// commit ID is never overwritten, so later runs report the move too.
record MovedGitTagDetector(DiskCacheStore cache, GitRemote remote, Release release) {
  /// Reports a problem if the release's tag was moved or deleted. The first call for a release only
  /// saves the tag's commit.
  ///
  /// @param taggedCommit the commit that the release's tag points to now
  Optional<RepositoryProblem> check(
      GitRefs refs, Optional<ReleaseCommitFinder.CandidateCommit> taggedCommit) {
    Digest cacheKey = Digest.ofUtf8("tag of a release 1 " + remote.canonicalUrl() + " " + release);
    Optional<String> cachedValue = cache.findText(cacheKey);
    if (cachedValue.isEmpty()) {
      taggedCommit.ifPresent(candidate ->
          cache.putValue(cacheKey, candidate.tag().orElseThrow() + " " + candidate.commit().id()));
      return Optional.empty();
    }
    String[] originalTagAndCommit = cachedValue.get().split(" ", 2);
    Optional<String> currentCommit =
        refs.tags().stream()
            .filter(tag -> tag.name().equals(originalTagAndCommit[0]))
            .map(Ref::commit)
            .findFirst()
            .or(() -> taggedCommit.map(candidate -> candidate.commit().id()));
    return currentCommit.equals(Optional.of(originalTagAndCommit[1]))
        ? Optional.empty()
        : Optional.of(
            new RepositoryProblem(
                ProblemReason.TAG_MOVED,
                "%s was %s, and is now %s"
                    .formatted(
                        originalTagAndCommit[0],
                        originalTagAndCommit[1],
                        currentCommit.orElse("deleted"))));
  }
}
