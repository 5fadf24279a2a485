package org.asaman.proof.check.repository;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.git.GitRefs;
import org.asaman.engine.source.git.GitRefs.Ref;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.GitRepositoryCheckResult.ProblemReason;
import org.asaman.proof.model.GitRepositoryCheckResult.RepositoryProblem;

/// Remembers where a release's tag first pointed. A move fails every later run, so that a retry
/// cannot hide it.
record MovedGitTagDetector(DiskCacheStore cache, GitRemote remote, Release release) {
  /// @param taggedCommit the release's tag today
  Optional<RepositoryProblem> check(
      GitRefs refs, Optional<ReleaseCommitFinder.CandidateCommit> taggedCommit) {
    Digest cacheKey = Digest.ofUtf8("tag of a release 1 " + remote.canonicalUrl() + " " + release);
    Optional<byte[]> cachedValue = cache.findValue(cacheKey);
    if (cachedValue.isEmpty()) {
      taggedCommit.ifPresent(candidate ->
          cache.putValue(
              cacheKey,
              (candidate.tag().orElseThrow() + " " + candidate.commit().id()).getBytes(UTF_8)));
      return Optional.empty();
    }
    String[] originalTagAndCommit = new String(cachedValue.get(), UTF_8).split(" ", 2);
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
