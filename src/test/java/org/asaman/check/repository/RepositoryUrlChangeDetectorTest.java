package org.asaman.check.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.FakeGitServer;
import org.asaman.host.git.GitCloneCache;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitRefs.Ref;
import org.asaman.host.git.GitRemote;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepositoryUrlChangeDetectorTest {
  private static final GitRemote OLD_REMOTE = GitRemote.fromPackage("https://github.com/o/old");
  private static final GitRemote NEW_REMOTE = GitRemote.fromPackage("https://github.com/o/new");

  @Test
  void acceptsRenamedRepositoryThatContainsReleaseCommit(@TempDir Path tempDir) throws Exception {
    try (FakeGitServer gitServer = new FakeGitServer(tempDir);
        DiskCacheStore store = DiskCacheStore.open(tempDir.resolve("cache"))) {
      GitCloneCache cloneCache =
          new GitCloneCache(
              store, gitServer.createEnvironment(""), new GitHostAllowlist(List.of()));
      gitServer.redirects.put("/o/old", "/o/new");
      gitServer.commit("o/new", Map.of("a", "first"));
      gitServer.commit("o/new", Map.of("a", "released"));
      Ref releaseBranch;
      try (CachedGitClone clone = cloneCache.open(NEW_REMOTE)) {
        releaseBranch = clone.refs().branches().getFirst();
        clone.fetchHistory(List.of(releaseBranch));
      }
      gitServer.commit("o/new", Map.of("a", "later"));
      assertThat(
              RepositoryUrlChangeDetector.haveSameBranch(
                  cloneCache, OLD_REMOTE, NEW_REMOTE, releaseBranch))
          .isTrue();
      gitServer.git("o/new", "reset", "--hard", "HEAD~2");
      assertThat(
              RepositoryUrlChangeDetector.haveSameBranch(
                  cloneCache, OLD_REMOTE, NEW_REMOTE, releaseBranch))
          .isFalse();
    }
  }
}
