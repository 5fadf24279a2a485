package org.asaman.host.git;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.asaman.host.cache.DiskCacheStore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CachedGitCloneTest {
  private static final GitRemote REMOTE = GitRemote.fromPackage("https://github.com/o/demo");
  private static final GitHostAllowlist ALLOWED_HOSTS =
      new GitHostAllowlist(List.of("code.example:8443"));
  @TempDir Path folder;
  private FakeGitServer server;
  private DiskCacheStore store;

  @BeforeEach
  void setUp() throws Exception {
    server = new FakeGitServer(folder);
    store = DiskCacheStore.open(folder.resolve("cache"));
  }

  @AfterEach
  void tearDown() {
    server.close();
    store.close();
  }

  private GitCloneCache createCache(String config) throws IOException {
    return new GitCloneCache(store, server.createEnvironment(config), ALLOWED_HOSTS);
  }

  private static GitCommitTree fetchMainTree(CachedGitClone clone) {
    List<GitRefs.Ref> mainBranches = clone.refs().mainBranches();
    clone.fetchHistory(mainBranches);
    return clone.openTree(
        clone.findCommit(mainBranches.getFirst().commit()).orElseThrow(), Optional.empty());
  }

  private static String readText(GitCommitTree tree, String path) {
    return new String(
        tree.readBlob(tree.findEntry(path).orElseThrow(), 1 << 20).orElseThrow(), UTF_8);
  }

  @Test
  void rejectsOversizedFileOnlyWhenItIsRead() throws Exception {
    byte[] randomBytes = new byte[200_000];
    new Random(1).nextBytes(randomBytes);
    server.commit(
        "o/demo", Map.of("a/b.py", "small", "large", HexFormat.of().formatHex(randomBytes)));
    GitCloneCache smallCache =
        new GitCloneCache(
            store,
            server.createEnvironment(""),
            ALLOWED_HOSTS,
            Duration.ofMinutes(1),
            50_000,
            new SharedGitClientState(
                new GitHostTokens(server.createEnvironment("")), GitRetryPolicy.PERSISTENT),
            Optional.empty());
    for (GitRemote remote :
        List.of(REMOTE, GitRemote.fromUser(folder.resolve("o/demo").toString()))) {
      try (CachedGitClone clone = smallCache.open(remote)) {
        GitCommitTree tree = fetchMainTree(clone);
        assertThat(tree.readBlob(tree.findEntry("a/b.py").orElseThrow(), 4)).isEmpty();
        assertThat(readText(tree, "a/b.py")).isEqualTo("small");
        assertThatThrownBy(() -> readText(tree, "large"))
            .hasMessageContaining("more than 50000 bytes");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reusesCloneAcrossThreadsAndRuns(boolean supportsFilters) throws Exception {
    server.supportsFilters = supportsFilters;
    Map<String, String> environment = server.createEnvironment("");
    Callable<String> readTask =
        () -> {
          try (CachedGitClone clone =
              new GitCloneCache(store, environment, ALLOWED_HOSTS).open(REMOTE)) {
            return readText(fetchMainTree(clone), "a/b");
          }
        };
    server.commit("o/demo", Map.of("a/b", "one"));
    try (var executor = Executors.newFixedThreadPool(3)) {
      for (var result : executor.invokeAll(List.of(readTask, readTask, readTask))) {
        assertThat(result.get()).isEqualTo("one");
      }
    }
    server.commit("o/demo", Map.of("a/b", "two"));
    assertThat(readTask.call()).isEqualTo("two");
    server.requests.clear();
    assertThat(readTask.call()).isEqualTo("two");
    assertThat(server.requests).as("only the list of refs").hasSize(2);
  }

  @Test
  void exportsSubmodulesWithoutRunningGitHooksOrFilters() throws Exception {
    String pinnedCommit = server.commit("o/lib", Map.of("lib.c", "pinned"));
    server.commit("o/lib", Map.of("lib.c", "later"));
    server.commit(
        "o/demo",
        Map.of(
            ".gitattributes",
            "* filter=mark export-ignore",
            ".gitmodules",
"""
[submodule "a"]
path = vendor/lib
url = ../lib.git
[submodule "b"]
path = local
url = %s
"""
                .formatted(folder.resolve("o/lib"))));
    for (String path : List.of("vendor/lib", "local")) {
      server.git(
          "o/demo", "update-index", "--add", "--cacheinfo", "160000," + pinnedCommit + "," + path);
    }
    Files.createSymbolicLink(folder.resolve("o/demo/link"), Path.of("vendor/lib/lib.c"));
    server.commit("o/demo", Map.of());
    Path hook =
        Files.writeString(
            folder.resolve("reference-transaction"), "#!/bin/sh\ntouch " + folder.resolve("ran"));
    assertThat(hook.toFile().setExecutable(true)).isTrue();
    try (CachedGitClone clone =
        createCache("[core]\nhooksPath=" + folder + "\n[filter \"mark\"]\nsmudge=" + hook)
            .open(REMOTE)) {
      GitCommitTree tree = fetchMainTree(clone);
      assertThat(tree.findEntry("link")).isPresent();
      assertThat(server.requests).noneMatch(path -> path.startsWith("/o/lib"));
      tree.export(Files.createDirectory(folder.resolve("out")));
      assertThat(tree.findSubmodule("vendor/lib/other.c").orElseThrow().unavailableReason())
          .isEmpty();
      assertThat(tree.findSubmodule("local/lib.c").orElseThrow().unavailableReason().orElseThrow())
          .contains("not on a known code host");
    }
    assertThat(folder.resolve("out/link")).isSymbolicLink().hasContent("pinned");
    assertThat(folder.resolve("out/local/lib.c")).doesNotExist();
    assertThat(folder.resolve("ran")).doesNotExist();
  }

  @Test
  void usesCredentialHelperOnlyForUserSuppliedUrls() throws Exception {
    server.status = 401;
    GitCloneCache cache =
        createCache("[credential]\nhelper = \"!touch " + folder.resolve("asked") + "; true\"");
    for (boolean fromUser : List.of(false, true)) {
      try (CachedGitClone clone = cache.open(new GitRemote(REMOTE.url(), fromUser))) {
        assertThatThrownBy(clone::refs).hasMessageContaining("needs a login");
        assertThat(Files.exists(folder.resolve("asked"))).isEqualTo(fromUser);
      }
    }
  }

  @Test
  void timesOutOnUnresponsiveServer() throws Exception {
    server.status = 0;
    createCache("").open(REMOTE).close();
    try (CachedGitClone clone =
        new GitCloneCache(
                store,
                server.createEnvironment(""),
                ALLOWED_HOSTS,
                Duration.ofMillis(100),
                1 << 20,
                new SharedGitClientState(
                    new GitHostTokens(server.createEnvironment("")), GitRetryPolicy.PERSISTENT),
                Optional.empty())
            .open(REMOTE)) {
      assertThatThrownBy(clone::refs).hasMessageContaining("timed out after");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", ".", "", "a/b", ".Git", "fine"})
  void rejectsUnsafeOrDuplicateTreeEntryNames(String name) {
    String entry = "100644 fine\0" + "x".repeat(20);
    assertThat(GitTreeParser.parse(entry.getBytes(UTF_8), 20)).isPresent();
    assertThat(GitTreeParser.parse((entry + entry.replace("fine", name)).getBytes(UTF_8), 20))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "http://www.GitHub.com/o/r/tree/main#x, https://github.com/o/r",
    "git@github.com:o/r.git, https://github.com/o/r",
    "https://gitlab.com/g/s/r/-/issues, https://gitlab.com/g/s/r",
    "https://code.example:8443/r.git, https://code.example:8443/r.git",
    "https://code.example/o/r,",
    "https://github.com.example/o/r,",
    "https://github.com@other.example/o/r,",
    "https://github.com/../r,",
    "https://github.com/o/%2e%2e,",
    "https://github.com/sponsors/o,",
    "file:///o/r,",
    "ext::true,",
    "--upload-pack=true,"
  })
  void acceptsOnlyRepositoryUrlsOnAllowedHosts(String url, @Nullable String expectedUrl) {
    assertThat(ALLOWED_HOSTS.toRepositoryUrl(url)).isEqualTo(Optional.ofNullable(expectedUrl));
  }

  @Test
  void followsRedirectsOnlyToAllowedHosts() throws Exception {
    server.commit("o/new", Map.of("a", "moved"));
    try (FakeGitServer otherServer = new FakeGitServer(folder);
        CachedGitClone clone =
            createCache("[url \"%1$s\"]\ninsteadOf = %1$s\n".formatted(otherServer.url()))
                .open(REMOTE)) {
      server.redirects.put("/o/demo", otherServer.url() + "o/new");
      assertThatThrownBy(clone::refs).hasMessageContaining("not on a known code host");
      assertThat(otherServer.requests).isEmpty();
      server.redirects.put("/o/demo", "/o/demo");
      assertThatThrownBy(clone::refs).hasMessageContaining("301");
      server.redirects.put("/o/demo", server.url() + "o/new");
      assertThat(readText(fetchMainTree(clone), "a")).isEqualTo("moved");
    }
  }
}
