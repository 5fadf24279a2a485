package org.asaman.host.git;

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
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.GitRefs.Ref;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GitCommitHistoryTest {
  private static final String REPO = "o/demo";
  private static final GitRemote HTTP_REMOTE = GitRemote.fromPackage("https://github.com/o/demo");
  @TempDir Path folder;
  private FakeGitServer server;
  private DiskCacheStore store;
  private GitCloneCache cache;

  @BeforeEach
  void setUp() throws Exception {
    server = new FakeGitServer(folder);
    store = DiskCacheStore.open(folder.resolve("cache"));
    cache = new GitCloneCache(store, server.createEnvironment(""), new GitHostAllowlist(List.of()));
  }

  @AfterEach
  void tearDown() {
    server.close();
    store.close();
  }

  private void git(String repository, String commandLine) throws Exception {
    server.git(repository, commandLine.split(" ", -1));
  }

  private CachedGitClone openLocal(String repository, boolean fromUser) {
    return cache.open(new GitRemote(folder.resolve(repository).toString(), fromUser));
  }

  /// Creates more commits than the initial shallow fetch covers, and returns the id of the last
  /// one.
  private String commitBeyondInitialDepth() throws Exception {
    for (int i = 0; i < 70; i++) {
      git(REPO, "commit --allow-empty -qm more");
    }
    return server.commit(REPO, Map.of());
  }

  private long countConnections() {
    return server.requests.stream().filter(path -> path.endsWith("/info/refs")).count();
  }

  private static void fetchAllRefs(CachedGitClone clone) {
    clone.fetchHistory(
        Stream.concat(clone.refs().tags().stream(), clone.refs().branches().stream()).toList());
  }

  @Test
  void fetchesOlderCommitsOnDemand() throws Exception {
    String firstCommit = server.commit(REPO, Map.of("a/b", "one"));
    String taggedCommit = commitBeyondInitialDepth();
    git(REPO, "tag -am release v1");
    String tip = server.commit(REPO, Map.of("a/b", "two"));
    for (int release = 0; release < 2; release++) {
      try (CachedGitClone clone = cache.open(HTTP_REMOTE)) {
        fetchAllRefs(clone);
        assertThat(clone.isAncestor(taggedCommit, tip)).isTrue();
        assertThat(clone.mayBeAncestor(tip, taggedCommit)).isFalse();
        assertThat(
                clone
                    .openTree(clone.findCommit(taggedCommit).orElseThrow(), Optional.empty())
                    .findEntry("a/b"))
            .isPresent();
        assertThat(clone.findCommit(firstCommit)).isEmpty();
      }
    }
    assertThat(countConnections()).as("one for the listing, and one for the fetch").isEqualTo(2);
    try (CachedGitClone clone = cache.open(HTTP_REMOTE)) {
      List<String> commitIds = new ArrayList<>();
      clone.walkHistory(
          clone.refs().branches(),
          Optional.empty(),
          1000,
          (commit, _) -> commitIds.add(commit.id()));
      assertThat(commitIds).hasSize(73).contains(firstCommit);
    }
  }

  @Test
  void findsAncestorBeyondShallowFetchDepth() throws Exception {
    String oldCommit = server.commit(REPO, Map.of("a", "one"));
    git(REPO, "tag old");
    git(REPO, "checkout --detach");
    String unmergedCommit = server.commit(REPO, Map.of("a", "stray"));
    git(REPO, "tag stray");
    git(REPO, "checkout main");
    String tip = commitBeyondInitialDepth();
    try (CachedGitClone clone = cache.open(HTTP_REMOTE)) {
      fetchAllRefs(clone);
      assertThat(clone.isAncestor(oldCommit, tip)).isTrue();
      assertThat(clone.mayBeAncestor(unmergedCommit, tip)).isFalse();
      assertThat(countConnections()).isEqualTo(3);
    }
  }

  @Test
  void treatsCommitAsPossibleAncestorIfHistoryIsIncomplete() throws Exception {
    String oldCommit = server.commit(REPO, Map.of("a", "one"));
    git(REPO, "tag old");
    server.commit(REPO, Map.of("a", "two"));
    String tip = server.commit(REPO, Map.of("a", "three"));
    git("o", "clone -q --depth=1 " + folder.resolve(REPO).toUri() + " shallow");
    git("o/shallow", "fetch -q --depth=1 origin tag old");
    try (CachedGitClone clone = openLocal("o/shallow", /* fromUser= */ true)) {
      fetchAllRefs(clone);
      GitCommitTree tree = clone.openTree(clone.findCommit(tip).orElseThrow(), Optional.empty());
      assertThat(tree.readBlob(tree.findEntry("a").orElseThrow(), 9).orElseThrow())
          .asString(UTF_8)
          .isEqualTo("three");
      assertThat(clone.isShallow(clone.refs().branches())).isTrue();
      assertThat(clone.isAncestor(oldCommit, tip)).isFalse();
      assertThat(clone.mayBeAncestor(oldCommit, tip)).isTrue();
      git("o/shallow", "fetch -q --unshallow");
      assertThat(clone.isAncestor(oldCommit, tip)).isTrue();
    }
  }

  @Test
  void includesOriginBranchesOnlyWhenReadingUsersLocalClone() throws Exception {
    server.commit(REPO, Map.of("a", "one"));
    git(REPO, "branch 1.x");
    git("o", "clone -q demo clone");
    git("o/clone", "checkout -q --detach");
    git("o/clone", "branch -D main");
    try (CachedGitClone userClone = openLocal("o/clone", /* fromUser= */ true);
        CachedGitClone httpClone = cache.open(GitRemote.fromUser("https://github.com/o/clone"));
        CachedGitClone packageClone = openLocal("o/clone", /* fromUser= */ false)) {
      assertThat(userClone.refs().branches())
          .extracting(Ref::name)
          .containsExactly("origin/1.x", "origin/main", "HEAD");
      assertThat(userClone.refs().mainBranches())
          .extracting(Ref::name)
          .containsExactly("origin/main");
      assertThat(httpClone.refs().branches()).isEmpty();
      assertThat(packageClone.refs().branches()).isEmpty();
      server.commit("o/clone", Map.of("a", "proposed"));
      for (String refName :
          List.of("pull/7/merge", "origin/pr/7", "origin/PR-7", "origin/merge-requests/7/head")) {
        git("o/clone", "update-ref refs/remotes/" + refName + " HEAD");
      }
      assertThat(userClone.fetchRefs().branches())
          .extracting(Ref::name)
          .containsExactly("origin/1.x", "origin/main");
    }
  }

  @Test
  void readsSha256Repository() throws Exception {
    git("", "init -q -b main --object-format=sha256 " + REPO);
    String firstCommit = server.commit(REPO, Map.of("a/b", "one"));
    String tip = server.commit(REPO, Map.of("a/b", "two"));
    for (CachedGitClone openClone :
        List.of(cache.open(HTTP_REMOTE), openLocal(REPO, /* fromUser= */ true))) {
      try (CachedGitClone clone = openClone) {
        fetchAllRefs(clone);
        GitCommitTree tree = clone.openTree(clone.findCommit(tip).orElseThrow(), Optional.empty());
        GitCommitTree.Entry entry = tree.findEntry("a/b").orElseThrow();
        byte[] content = tree.readBlob(entry, 9).orElseThrow();
        assertThat(GitBlobId.compute(tip, 3, new ByteArrayInputStream(content)))
            .hasSize(64)
            .isEqualTo(entry.id());
        assertThat(clone.isAncestor(firstCommit, tip)).isTrue();
        assertThat(clone.isAncestor(tip, firstCommit)).isFalse();
      }
    }
  }

  @Test
  void killsGitWhenItStartsTooManyProcesses() throws Exception {
    server.commit(REPO, Map.of());
    GitRunner git =
        new GitRunner(
            folder.resolve(REPO), server.createEnvironment(""), Duration.ofSeconds(20), 1000);
    assertThatThrownBy(() ->
            git.run(
                "ls-remote", "--upload-pack=for i in $(seq 30); do sleep 30 & done; wait; :", "."))
        .hasMessageContaining("process limit");
  }
}
