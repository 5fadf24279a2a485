package org.asaman.proof.check.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.git.CachedGitClone;
import org.asaman.engine.source.git.FakeGitServer;
import org.asaman.engine.source.git.GitCloneCache;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.git.GitRefs.Ref;
import org.asaman.engine.source.git.GitRemote;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepositoryUrlChangeDetectorTest {
  private static final GitRemote OLD = GitRemote.fromPackage("https://github.com/o/old");
  private static final GitRemote CLAIMED = GitRemote.fromPackage("https://github.com/o/new");

  @Test
  void aBranchMayAdvanceDuringARunButNotDropTheRelease(@TempDir Path folder) throws Exception {
    try (FakeGitServer host = new FakeGitServer(folder);
        DiskCacheStore store = DiskCacheStore.open(folder.resolve("cache"))) {
      GitCloneCache git =
          new GitCloneCache(store, host.createEnvironment(""), new GitHostAllowlist(List.of()));
      host.redirects.put("/o/old", "/o/new");
      host.commit("o/new", Map.of("a", "first"));
      host.commit("o/new", Map.of("a", "released"));
      Ref listed;
      try (CachedGitClone copy = git.open(CLAIMED)) {
        listed = copy.refs().branches().getFirst();
        copy.fetchHistory(List.of(listed));
      }
      host.commit("o/new", Map.of("a", "later"));
      assertThat(RepositoryUrlChangeDetector.share(git, OLD, CLAIMED, listed)).isTrue();
      host.git("o/new", "reset", "--hard", "HEAD~2");
      assertThat(RepositoryUrlChangeDetector.share(git, OLD, CLAIMED, listed)).isFalse();
    }
  }
}
