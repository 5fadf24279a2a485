package org.asaman.engine.source.git;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.source.git.GitRefs.Ref;
import org.asaman.engine.host.cache.CacheStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitHistoryTest {
  private static final String REPO = "o/demo";
  private static final GitRemote HOSTED = GitRemote.fromPackage("https://github.com/o/demo");
  @TempDir Path folder;
  private GitHost host;
  private CacheStore store;
  private GitCache cache;

  @BeforeEach
  void start() throws Exception {
    host = new GitHost(folder);
    store = CacheStore.open(folder.resolve("cache"));
    cache = new GitCache(store, host.environment(""), new GitHostAllowlist(List.of()));
  }

  @AfterEach
  void stop() {
    host.close();
    store.close();
  }

  private void git(String name, String words) throws Exception {
    host.git(name, words.split(" ", -1));
  }

  private CachedClone local(String name, boolean fromUser) {
    return cache.open(new GitRemote(folder.resolve(name).toString(), fromUser));
  }

  /// Makes more commits than a first fetch brings, and returns the last.
  private String advance() throws Exception {
    for (int i = 0; i < 70; i++) {
      git(REPO, "commit --allow-empty -qm more");
    }
    return host.commit(REPO, Map.of());
  }

  private long connections() {
    return host.requests.stream().filter(path -> path.endsWith("/info/refs")).count();
  }

  private static void fetchAll(CachedClone copy) {
    copy.fetchHistory(
        Stream.concat(copy.refs().tags().stream(), copy.refs().branches().stream()).toList());
  }

  @Test
  void fetchesOlderCommitsOnlyWhenAnAnswerNeedsThem() throws Exception {
    String first = host.commit(REPO, Map.of("a/b", "one"));
    String tagged = advance();
    git(REPO, "tag -am release v1");
    String tip = host.commit(REPO, Map.of("a/b", "two"));
    for (int release = 0; release < 2; release++) {
      try (CachedClone copy = cache.open(HOSTED)) {
        fetchAll(copy);
        assertThat(copy.isAncestor(tagged, tip)).isTrue();
        assertThat(copy.mayBeAncestor(tip, tagged)).isFalse();
        assertThat(copy.files(copy.commit(tagged).orElseThrow(), Optional.empty()).entry("a/b"))
            .isPresent();
        assertThat(copy.commit(first)).isEmpty();
      }
    }
    assertThat(connections()).as("one for the listing and the fetch").isEqualTo(1);
    try (CachedClone copy = cache.open(HOSTED)) {
      List<String> all = new ArrayList<>();
      copy.history(
          copy.refs().branches(), Optional.empty(), 1000, (commit, _) -> all.add(commit.id()));
      assertThat(all).hasSize(73).contains(first);
    }
  }

  @Test
  void aGapInTheCopyChangesNoAnswer() throws Exception {
    String old = host.commit(REPO, Map.of("a", "one"));
    git(REPO, "tag old");
    git(REPO, "checkout --detach");
    String stray = host.commit(REPO, Map.of("a", "stray"));
    git(REPO, "tag stray");
    git(REPO, "checkout main");
    String tip = advance();
    try (CachedClone copy = cache.open(HOSTED)) {
      fetchAll(copy);
      assertThat(copy.isAncestor(old, tip)).isTrue();
      assertThat(copy.mayBeAncestor(stray, tip)).isFalse();
      assertThat(connections()).isEqualTo(2);
    }
  }

  @Test
  void aShallowCloneIsReadAndRulesOutNoAncestor() throws Exception {
    String old = host.commit(REPO, Map.of("a", "one"));
    git(REPO, "tag old");
    host.commit(REPO, Map.of("a", "two"));
    String tip = host.commit(REPO, Map.of("a", "three"));
    git("o", "clone -q --depth=1 " + folder.resolve(REPO).toUri() + " shallow");
    git("o/shallow", "fetch -q --depth=1 origin tag old");
    try (CachedClone copy = local("o/shallow", /* fromUser= */ true)) {
      fetchAll(copy);
      CommitTree tree = copy.files(copy.commit(tip).orElseThrow(), Optional.empty());
      assertThat(tree.content(tree.entry("a").orElseThrow(), 9).orElseThrow())
          .asString(UTF_8)
          .isEqualTo("three");
      assertThat(copy.isShallow(copy.refs().branches())).isTrue();
      assertThat(copy.isAncestor(old, tip)).isFalse();
      assertThat(copy.mayBeAncestor(old, tip)).isTrue();
      git("o/shallow", "fetch -q --unshallow");
      assertThat(copy.isAncestor(old, tip)).isTrue();
    }
  }

  @Test
  void onlyTheUsersCloneHasTrackingBranchesAndADetachedHead() throws Exception {
    host.commit(REPO, Map.of("a", "one"));
    git(REPO, "branch 1.x");
    git("o", "clone -q demo clone");
    git("o/clone", "checkout -q --detach");
    git("o/clone", "branch -D main");
    try (CachedClone own = local("o/clone", /* fromUser= */ true);
        CachedClone named = cache.open(GitRemote.fromUser("https://github.com/o/clone"));
        CachedClone foreign = local("o/clone", /* fromUser= */ false)) {
      assertThat(own.refs().branches())
          .extracting(Ref::name)
          .containsExactly("origin/1.x", "origin/main", "HEAD");
      assertThat(own.refs().mainBranches()).extracting(Ref::name).containsExactly("origin/main");
      assertThat(named.refs().branches()).isEmpty();
      assertThat(foreign.refs().branches()).isEmpty();
      host.commit("o/clone", Map.of("a", "proposed"));
      for (String name :
          List.of("pull/7/merge", "origin/pr/7", "origin/PR-7", "origin/merge-requests/7/head")) {
        git("o/clone", "update-ref refs/remotes/" + name + " HEAD");
      }
      assertThat(own.currentRefs().branches())
          .extracting(Ref::name)
          .containsExactly("origin/1.x", "origin/main");
    }
  }

  @Test
  void readsARepositoryWithSha256Ids() throws Exception {
    git("", "init -q -b main --object-format=sha256 " + REPO);
    String first = host.commit(REPO, Map.of("a/b", "one"));
    String tip = host.commit(REPO, Map.of("a/b", "two"));
    for (CachedClone opened : List.of(cache.open(HOSTED), local(REPO, /* fromUser= */ true))) {
      try (CachedClone copy = opened) {
        fetchAll(copy);
        CommitTree tree = copy.files(copy.commit(tip).orElseThrow(), Optional.empty());
        CommitTree.Entry entry = tree.entry("a/b").orElseThrow();
        byte[] content = tree.content(entry, 9).orElseThrow();
        assertThat(GitBlobId.of(tip, 3, new ByteArrayInputStream(content)))
            .hasSize(64)
            .isEqualTo(entry.id());
        assertThat(copy.isAncestor(first, tip)).isTrue();
        assertThat(copy.isAncestor(tip, first)).isFalse();
      }
    }
  }

  @Test
  void endsAGitThatStartsTooManyProcesses() throws Exception {
    host.commit(REPO, Map.of());
    GitRunner git = new GitRunner(folder.resolve(REPO), host.environment(""), Duration.ofSeconds(20), 1000);
    assertThatThrownBy(() ->
            git.text(
                "ls-remote", "--upload-pack=for i in $(seq 30); do sleep 30 & done; wait; :", "."))
        .hasMessageContaining("processes");
  }
}
