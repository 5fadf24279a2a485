package org.asaman.proof.check.repository;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.git.GitRefs;
import org.asaman.engine.source.git.GitRefs.Ref;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.GitRepositoryCheckResult.Obstacle;
import org.asaman.proof.model.GitRepositoryCheckResult.Reason;

/// Remembers where a release's tag first pointed. A move fails every later run, so that a retry
/// cannot hide it.
record MovedGitTagDetector(DiskCacheStore store, GitRemote remote, Release release) {
  /// @param tagged the release's tag today
  Optional<Obstacle> check(GitRefs refs, Optional<ReleaseCommitFinder.Candidate> tagged) {
    Digest key = Digest.ofUtf8("tag of a release 1 " + remote.canonicalUrl() + " " + release);
    Optional<byte[]> stored = store.findValue(key);
    if (stored.isEmpty()) {
      tagged.ifPresent(one ->
          store.putValue(key, (one.tag().orElseThrow() + " " + one.commit().id()).getBytes(UTF_8)));
      return Optional.empty();
    }
    String[] seen = new String(stored.get(), UTF_8).split(" ", 2);
    Optional<String> now =
        refs.tags().stream()
            .filter(tag -> tag.name().equals(seen[0]))
            .map(Ref::commit)
            .findFirst()
            .or(() -> tagged.map(one -> one.commit().id()));
    return now.equals(Optional.of(seen[1]))
        ? Optional.empty()
        : Optional.of(
            new Obstacle(
                Reason.TAG_MOVED,
                "%s was %s, and is now %s".formatted(seen[0], seen[1], now.orElse("deleted"))));
  }
}
