package org.asaman.engine.source.git;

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
import org.asaman.engine.host.cache.CacheStore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CachedCloneTest {
  private static final GitRemote REMOTE = GitRemote.fromPackage("https://github.com/o/demo");
  private static final GitHostAllowlist HOSTS = new GitHostAllowlist(List.of("code.example:8443"));
  @TempDir Path folder;
  private GitHost host;
  private CacheStore store;

  @BeforeEach
  void start() throws Exception {
    host = new GitHost(folder);
    store = CacheStore.open(folder.resolve("cache"));
  }

  @AfterEach
  void stop() {
    host.close();
    store.close();
  }

  private GitCache cache(String config) throws IOException {
    return new GitCache(store, host.environment(config), HOSTS);
  }

  private static CommitTree tip(CachedClone copy) {
    List<GitRefs.Ref> main = copy.refs().mainBranches();
    copy.fetchHistory(main);
    return copy.files(copy.commit(main.getFirst().commit()).orElseThrow(), Optional.empty());
  }

  private static String text(CommitTree tree, String path) {
    return new String(tree.content(tree.entry(path).orElseThrow(), 1 << 20).orElseThrow(), UTF_8);
  }

  @Test
  void fetchesOnlyWhatIsReadAndKeepsTheSizeLimit() throws Exception {
    byte[] noise = new byte[200_000];
    new Random(1).nextBytes(noise);
    host.commit("o/demo", Map.of("a/b.py", "small", "large", HexFormat.of().formatHex(noise)));
    GitCache small =
        new GitCache(
            store,
            host.environment(""),
            HOSTS,
            Duration.ofMinutes(1),
            50_000,
            new GitRemoteState(new GitHostTokens(host.environment(""))));
    for (GitRemote remote : List.of(REMOTE, GitRemote.fromUser(folder.resolve("o/demo").toString()))) {
      try (CachedClone copy = small.open(remote)) {
        CommitTree tree = tip(copy);
        assertThat(tree.content(tree.entry("a/b.py").orElseThrow(), 4)).isEmpty();
        assertThat(text(tree, "a/b.py")).isEqualTo("small");
        assertThatThrownBy(() -> text(tree, "large")).hasMessageContaining("more than 50000 bytes");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sharesACopyAndFollowsNewCommits(boolean filters) throws Exception {
    host.filters = filters;
    Map<String, String> environment = host.environment("");
    Callable<String> read =
        () -> {
          try (CachedClone copy = new GitCache(store, environment, HOSTS).open(REMOTE)) {
            return text(tip(copy), "a/b");
          }
        };
    host.commit("o/demo", Map.of("a/b", "one"));
    try (var threads = Executors.newFixedThreadPool(3)) {
      for (var result : threads.invokeAll(List.of(read, read, read))) {
        assertThat(result.get()).isEqualTo("one");
      }
    }
    host.commit("o/demo", Map.of("a/b", "two"));
    assertThat(read.call()).isEqualTo("two");
    host.requests.clear();
    assertThat(read.call()).isEqualTo("two");
    assertThat(host.requests).as("only the list of refs").hasSize(2);
  }

  @Test
  void exportsPinnedSubmodulesWithoutHooksOrFilters() throws Exception {
    String pinned = host.commit("o/lib", Map.of("lib.c", "pinned"));
    host.commit("o/lib", Map.of("lib.c", "later"));
    host.commit(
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
      host.git("o/demo", "update-index", "--add", "--cacheinfo", "160000," + pinned + "," + path);
    }
    Files.createSymbolicLink(folder.resolve("o/demo/link"), Path.of("vendor/lib/lib.c"));
    host.commit("o/demo", Map.of());
    Path hook =
        Files.writeString(
            folder.resolve("reference-transaction"), "#!/bin/sh\ntouch " + folder.resolve("ran"));
    assertThat(hook.toFile().setExecutable(true)).isTrue();
    try (CachedClone copy =
        cache("[core]\nhooksPath=" + folder + "\n[filter \"mark\"]\nsmudge=" + hook).open(REMOTE)) {
      CommitTree tree = tip(copy);
      assertThat(tree.entry("link")).isPresent();
      assertThat(host.requests).noneMatch(path -> path.startsWith("/o/lib"));
      tree.export(Files.createDirectory(folder.resolve("out")));
      assertThat(tree.submodule("vendor/lib/other.c").orElseThrow().unavailable()).isEmpty();
      assertThat(tree.submodule("local/lib.c").orElseThrow().unavailable().orElseThrow())
          .contains("not on a known code host");
    }
    assertThat(folder.resolve("out/link")).isSymbolicLink().hasContent("pinned");
    assertThat(folder.resolve("out/local/lib.c")).doesNotExist();
    assertThat(folder.resolve("ran")).doesNotExist();
  }

  @Test
  void asksForNoPasswordAndUsesLoginsOnlyForTheUsersAddresses() throws Exception {
    host.status = 401;
    GitCache cache =
        cache("[credential]\nhelper = \"!touch " + folder.resolve("asked") + "; true\"");
    for (boolean fromUser : List.of(false, true)) {
      try (CachedClone copy = cache.open(new GitRemote(REMOTE.address(), fromUser))) {
        assertThatThrownBy(copy::refs).hasMessageContaining("needs a login");
        assertThat(Files.exists(folder.resolve("asked"))).isEqualTo(fromUser);
      }
    }
  }

  @Test
  void givesUpOnASilentHost() throws Exception {
    host.status = 0;
    cache("").open(REMOTE).close();
    try (CachedClone copy =
        new GitCache(
                store,
                host.environment(""),
                HOSTS,
                Duration.ofMillis(100),
                1 << 20,
                new GitRemoteState(new GitHostTokens(host.environment(""))))
            .open(REMOTE)) {
      assertThatThrownBy(copy::refs).hasMessageContaining("no end within");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"..", ".", "", "a/b", ".Git", "fine"})
  void refusesUnsafeAndRepeatedNames(String name) {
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
  void followsOnlyHttpsToKnownHosts(String link, @Nullable String address) {
    assertThat(HOSTS.repository(link)).isEqualTo(Optional.ofNullable(address));
  }

  @Test
  void followsARedirectOnlyToAKnownHost() throws Exception {
    host.commit("o/new", Map.of("a", "moved"));
    try (GitHost other = new GitHost(folder);
        CachedClone copy =
            cache("[url \"%1$s\"]\ninsteadOf = %1$s\n".formatted(other.address())).open(REMOTE)) {
      host.renamed.put("/o/demo", other.address() + "o/new");
      assertThatThrownBy(copy::refs).hasMessageContaining("not on a known code host");
      assertThat(other.requests).isEmpty();
      host.renamed.put("/o/demo", "/o/demo");
      assertThatThrownBy(copy::refs).hasMessageContaining("301");
      host.renamed.put("/o/demo", host.address() + "o/new");
      assertThat(text(tip(copy), "a")).isEqualTo("moved");
    }
  }
}
